import Microblog
import Testing
import TupleSpace

@testable import MicroblogHTTP
@testable import TestGateway

@Suite("A browser that is in use")
struct SessionRenewalTests {
    private static let day: UInt64 = 86_400_000

    @Test("has its session renewed once a day, and anew if that failed")
    func steps() {
        let (renewals, session, start) = (SessionRenewals(), Secret.digest("a session"), 100 * Self.day)
        func visit(_ time: UInt64) -> SessionRenewals.Step {
            renewals.visit(session, since: WallTime(milliseconds: start), at: WallTime(milliseconds: time))
        }
        #expect(visit(start) == .nothing && visit(start + Self.day - 1) == .nothing)
        let first = start + Self.day
        #expect(visit(first) == .renew && visit(first + 1_000) == .repeatCookie && visit(first + 60_000) == .nothing)
        #expect(visit(first + Self.day) == .renew)
        renewals.forget(session)
        #expect(visit(first + Self.day + 1) == .renew)
    }

    @Test("writes nothing with its next visit, also at a large site")
    func manyBrowsers() {
        let renewals = SessionRenewals()
        let sessions = (0..<20_000).map { Secret.digest("\($0)") }
        func renewed(at time: UInt64) -> Int {
            sessions.count { renewals.visit($0, since: .epoch, at: WallTime(milliseconds: time)) == .renew }
        }
        #expect(renewed(at: Self.day) == sessions.count)
        #expect(renewed(at: Self.day + 3_600_000) == 0)
    }

    @Test("gets its cookie again with a page")
    func cookie() async throws {
        let clock = ClusterClock()
        try await withServer(store: InMemoryTupleStore(clock: clock)) { client in
            let alice = TestBrowser(client, "alice")
            try await alice.setUp()
            func isSentAgain() async throws -> Bool {
                try await alice.get("/home").cookies.contains { alice.cookie.contains($0) }
            }
            #expect(try await !isSentAgain())
            let later = clock.now + 2 * Self.day
            clock.set(now: later, ClockCorrections())
            #expect(try await isSentAgain())
            #expect(try await alice.get("/account").status == 200)
            // The store sets the clock to its own time when it renews the session.
            try await eventually("the session is renewed") { clock.now < later }
            clock.set(now: later + 120_000, ClockCorrections())
            #expect(try await !isSentAgain())
        }
    }
}

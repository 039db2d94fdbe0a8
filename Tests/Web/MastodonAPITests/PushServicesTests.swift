import Microblog
import Testing
import TupleSpace

@testable import MastodonAPI
@testable import OutgoingHTTP

@Suite("The state of push services")
struct PushServicesTests {
    /// Push services whose time the test sets.
    private final class Services {
        private var services = PushServices()
        private let start = ContinuousClock.now
        /// Since the beginning.
        var seconds = 0

        private var now: ContinuousClock.Instant { start + .seconds(seconds) }

        func report(_ host: String, _ cause: PushProblem.Cause) -> PushServices.Report {
            services.fail(host, cause, at: now)
        }
        /// Whether the log tells of the problem.
        func fail(_ host: String, _ cause: PushProblem.Cause) -> Bool { report(host, cause) == .pageAndLog }
        func isSilentAgain(_ host: String) -> Bool { services.isSilentAgain(host) }
        func accept(_ host: String) -> Set<PushProblem.Cause> { Set(services.accept(host, at: now)) }
        func hasAccepted(_ host: String) -> Bool { services.hasAccepted(host, at: now) }
    }

    private let services = Services()

    @Test("operators hear of a problem once an hour, and no more once it is solved")
    func once() {
        #expect(services.fail("a.example", .certificate))
        #expect(services.fail("b.example", .certificate))
        #expect(services.fail("a.example", .name))
        services.seconds = 3_599
        #expect(!services.fail("a.example", .certificate))
        #expect(services.accept("a.example") == [.certificate, .name])
        #expect(services.accept("a.example").isEmpty)
        // It comes and goes. The page shows it again, and the log does not repeat it.
        #expect(services.report("a.example", .certificate) == .page)
        #expect(services.report("a.example", .certificate) == .none)
        services.seconds = 3_600
        #expect(services.fail("a.example", .certificate))
    }

    @Test("a service may be unreachable once, and again after it has accepted a message")
    func silence() {
        #expect(!services.isSilentAgain("a.example"))
        #expect(!services.isSilentAgain("b.example"))
        #expect(services.accept("a.example").isEmpty)
        #expect(!services.isSilentAgain("a.example"))
        #expect(services.isSilentAgain("a.example"))
    }

    @Test("apps that name many hosts do not fill the log")
    func limit() {
        let told = (0..<100).count { services.fail("\($0).example", .name) }
        #expect(told == 10)
        // They hide no problem with a service that people use.
        #expect(services.accept("used.example").isEmpty)
        #expect(services.fail("used.example", .silence))
        services.seconds = 3_600
        #expect(services.fail("last.example", .name))
    }

    @Test("an accepted message proves for an hour that the cluster's clock and key are right")
    func accepted() {
        #expect(!services.hasAccepted("a.example"))
        #expect(services.accept("a.example").isEmpty)
        services.seconds = 3_599
        #expect(services.hasAccepted("a.example") && !services.hasAccepted("b.example"))
        services.seconds = 3_600
        #expect(!services.hasAccepted("a.example"))
    }

    @Test(
        "a postponed notification is gone only if a server looked for it several times, because it may have been cut off"
    )
    func missing() {
        var pushes = PushesInFlight()
        let (push, other) = (
            PostponedPush(of: "bob", to: TupleID(1), NotificationID(rawValue: 2), due: .epoch),
            PostponedPush(of: "bob", to: TupleID(1), NotificationID(rawValue: 3), due: .epoch)
        )
        for _ in 1..<PushesInFlight.looks { #expect(pushes.isGone(push) == false) }
        #expect(pushes.isGone(other) == false)
        #expect(pushes.isGone(push) == true)
    }

    @Test("a service names the next attempt in seconds or by a date")
    func retryAfter() {
        // `Timestamp` has tests of the dates.
        let now: UInt64 = 784_111_777
        for (text, seconds) in [
            ("400", 400), ("Sun, 06 Nov 1994 08:50:07 GMT", 30), ("Sun, 06 Nov 1994 08:49:07 GMT", 0), ("-5", 0),
            ("soon", 0),
        ] {
            let reply = OutgoingReply(status: 429, headers: [("retry-after", text)], body: [])
            #expect(reply.retryAfter(now: now) == .seconds(seconds), "\(text)")
        }
        #expect(OutgoingReply(status: 429, headers: [], body: []).retryAfter(now: now) == .zero)
    }
}

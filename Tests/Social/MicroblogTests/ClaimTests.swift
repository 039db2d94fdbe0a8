@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import Synchronization
import TestIDs
import Testing
import TupleSpace

@Suite("Work that one server does for the whole cluster")
struct ClaimTests {
    /// Two servers' claims of the same work.
    private func claims(_ test: TestMicroblog) -> (own: Claim, other: Claim) {
        func claim() -> Claim { test.microblog.notifications.claim(toPush: 2, to: TupleID(1)) }
        return (claim(), claim())
    }

    @Test("A server can give the work up, but only its own")
    func release() async throws {
        let (own, other) = claims(TestMicroblog())
        #expect(try await own.take(for: .seconds(60)))
        try await other.release()
        #expect(try await other.take(for: .seconds(60)) == false)
        try await own.release()
        #expect(try await other.take(for: .seconds(60)))
    }

    @Test("One server has the claim, and another can take it only after the lease")
    func takeOver() async throws {
        let test = TestMicroblog()
        let (own, other) = claims(test)
        #expect(try await own.state() == .free)
        #expect(try await own.take(for: .seconds(60)))
        #expect(try await other.take(for: .seconds(60)) == false)
        #expect(try await other.state() == .claimed)
        await test.store.pass(milliseconds: 60_000)
        #expect(try await other.state() == .free)
        #expect(try await other.take(for: .seconds(60)))
        // The first server was busy for longer than its lease.
        #expect(try await own.finish(rememberedFor: .seconds(60)) == false)
        #expect(try await other.finish(rememberedFor: .seconds(60)))
    }

    @Test("A slow machine does not shorten the leases of these tests")
    func slowMachine() async throws {
        let test = TestMicroblog()
        let (own, other) = claims(test)
        #expect(try await own.take(for: .seconds(60)))
        // This sleep would end the lease early if the store counted real time.
        try await Task.sleep(for: .milliseconds(5))
        await test.store.pass(milliseconds: 59_999)
        #expect(try await other.state() == .claimed)
    }

    @Test("A server can renew its claim, but not after another one took it")
    func renewal() async throws {
        let test = TestMicroblog()
        let (own, other) = claims(test)
        #expect(try await own.take(for: .seconds(60)))
        await test.store.pass(milliseconds: 50_000)
        #expect(try await own.renew(for: .seconds(60)))
        await test.store.pass(milliseconds: 50_000)
        #expect(try await other.take(for: .seconds(60)) == false)
        await test.store.pass(milliseconds: 10_000)
        #expect(try await other.take(for: .seconds(60)))
        #expect(try await own.renew(for: .seconds(60)) == false)
    }

    @Test("Work may take longer than the lease")
    func longWork() async throws {
        let test = TestMicroblog()
        let (own, other) = claims(test)
        #expect(try await own.take(for: .seconds(60)))
        let clock = JumpingClock(test.store)
        await own.extended(by: .seconds(60), clock) {
            while clock.seconds < 300 { try? await Task.sleep(for: .milliseconds(1)) }
        }
        #expect(try await other.take(for: .seconds(60)) == false)
        #expect(try await own.finish(rememberedFor: .seconds(60)))
    }

    @Test("Work that is not needed is finished without a claim, unless a server does it already")
    func skip() async throws {
        let (own, other) = claims(TestMicroblog())
        #expect(try await own.skip(rememberedFor: .seconds(600)))
        #expect(try await other.state() == .done)
        #expect(try await other.take(for: .seconds(60)) == false)
        let (busy, late) = claims(TestMicroblog())
        #expect(try await busy.take(for: .seconds(60)))
        #expect(try await late.skip(rememberedFor: .seconds(600)) == false)
        #expect(try await late.state() == .claimed)
    }

    @Test("Finished work can be claimed again only after its record expires")
    func finish() async throws {
        let test = TestMicroblog()
        let (own, other) = claims(test)
        #expect(try await own.take(for: .seconds(60)))
        #expect(try await own.finish(rememberedFor: .seconds(600)))
        #expect(try await other.state() == .done)
        await test.store.pass(milliseconds: 590_000)
        #expect(try await other.take(for: .seconds(60)) == false)
        await test.store.pass(milliseconds: 10_000)
        #expect(try await other.take(for: .seconds(60)))
    }

    @Test("The tuple of a push notification has the fields that other releases read")
    func tuple() async throws {
        let test = TestMicroblog()
        #expect(try await claims(test).own.take(for: .seconds(60)))
        let template = Template(
            [.string("push"), .int(1), .int(2), .string("claimed")].map { .literal($0) } + [.type(.int)])
        #expect(try await test.store.count(template, in: BlogSpaces.settings).count == 1)
    }

    // MARK: - Taking turns

    /// Runs `whenFree`, and returns the times in seconds at which it was this server's turn to do the work.
    /// - Parameter answers: the results of the work, one after the other.
    private func turns(
        _ test: TestMicroblog, after servers: Int = 0, within timeout: Int = 60, answers: [Bool] = [true]
    ) async -> [Int] {
        let clock = JumpingClock(test.store)
        var (times, answers) = ([Int](), answers[...])
        await claims(test).own.whenFree(
            after: servers, every: .seconds(5), within: .seconds(timeout), by: clock
        ) {
            times.append(clock.seconds)
            return answers.popFirst() ?? true
        }
        return times
    }

    @Test("Each server waits for its turn")
    func order() async throws {
        #expect(await turns(TestMicroblog()) == [0])
        #expect(await turns(TestMicroblog(), after: 2) == [10])
    }

    @Test("A server takes over from one that died, and not from one that finished")
    func others() async throws {
        let died = TestMicroblog()
        #expect(try await claims(died).other.take(for: .seconds(13)))
        #expect(await turns(died) == [15])
        let finished = TestMicroblog()
        let other = claims(finished).other
        #expect(try await other.take(for: .seconds(13)))
        #expect(try await other.finish(rememberedFor: .seconds(600)))
        #expect(await turns(finished).isEmpty)
    }

    @Test("Work that failed is tried again less and less often, until the timeout")
    func timeout() async throws {
        #expect(await turns(TestMicroblog(), answers: [false, false, true]) == [0, 5, 15])
        let never = Array(repeating: false, count: 100)
        #expect(await turns(TestMicroblog(), within: 80, answers: never) == [0, 5, 15, 30, 50, 70])
        // The time counts from when another server last had the claim.
        let test = TestMicroblog()
        #expect(try await claims(test).other.take(for: .seconds(33)))
        #expect(await turns(test, within: 10, answers: never) == [35])
    }
}

/// A clock whose time passes only while somebody sleeps, and then at once. The leases of a store pass with it.
private final class JumpingClock: Clock {
    struct Instant: InstantProtocol {
        var time: Duration

        func advanced(by duration: Duration) -> Instant { Instant(time: time + duration) }
        func duration(to other: Instant) -> Duration { other.time - time }
        static func < (one: Instant, other: Instant) -> Bool { one.time < other.time }
    }

    private let store: InMemoryTupleStore
    private let time = Mutex(Duration.zero)

    init(_ store: InMemoryTupleStore) { self.store = store }

    var now: Instant { Instant(time: time.withLock { $0 }) }
    var minimumResolution: Duration { .zero }
    var seconds: Int { Int(now.time / .seconds(1)) }

    func sleep(until deadline: Instant, tolerance: Duration?) async throws {
        let passed = now.duration(to: deadline)
        time.withLock { $0 = deadline.time }
        await store.pass(milliseconds: UInt64(passed / .milliseconds(1)))
        // Like a real sleep, this lets other tasks run.
        await Task.yield()
    }
}

@testable import IndexFixtures
import Microblog
@testable import MicroblogFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("Notifications that push services want later")
struct PostponedPushTests {
    private static let push = PostponedPush(of: "bob", to: TupleID(1), 2, due: 0)

    private func notifications(_ test: TestMicroblog) -> NotificationService { test.microblog.notifications }

    /// - Parameter seconds: until it is due.
    private func postpone(_ test: TestMicroblog, by seconds: UInt64) async throws -> PostponedPush {
        let claim = notifications(test).claim(toPush: 2, to: TupleID(1))
        #expect(try await claim.take(for: .seconds(15)))
        let push = Self.push.postponed(until: test.microblog.clock.now + .seconds(seconds))
        #expect(try await notifications(test).postpone(push, after: claim))
        return push
    }

    @Test("are stored for any server to send when they are due, and expire an hour later")
    func due() async throws {
        let test = TestMicroblog()
        let push = try await postpone(test, by: 400)
        let service = notifications(test)
        // No server takes it for one that nobody has sent.
        #expect(try await service.claim(toPush: 2, to: TupleID(1)).state() == .done)
        #expect(try await service.postponedPushes(dueBy: push.due - 1).isEmpty)
        // All servers may have been restarted meanwhile.
        await test.store.pass(milliseconds: 400_000)
        #expect(try await service.postponedPushes(dueBy: push.due) == [push])
        // Nobody was there for an hour. It is too old now.
        await test.store.pass(milliseconds: 3_600_000)
        #expect(try await service.postponedPushes(dueBy: push.due).isEmpty)
    }

    @Test("are sent by one server, and by another if that one dies")
    func attempts() async throws {
        let test = TestMicroblog()
        let (push, service) = (try await postpone(test, by: 0), notifications(test))
        let attempted = push.attempted(until: push.due + 15_000)
        #expect(try await service.replace(push, by: attempted))
        #expect(try await service.replace(push, by: attempted) == false)
        #expect(try await service.postponedPushes(dueBy: push.due).isEmpty)
        #expect(try await service.postponedPushes(dueBy: push.due + 15_000) == [attempted])
        #expect(attempted.attempts == 2)
        // The server that took over has sent it. The first one was only slow.
        let second = attempted.attempted(until: push.due + 30_000)
        #expect(try await service.replace(attempted, by: second))
        #expect(try await service.replace(second, by: nil))
        #expect(try await service.replace(attempted, by: attempted.postponed(until: push.due)) == false)
        #expect(try await service.postponedPushes(dueBy: .distantFuture).isEmpty)
    }

    @Test("stay with another server if the claim has expired")
    func expired() async throws {
        let test = TestMicroblog()
        let claim = notifications(test).claim(toPush: 2, to: TupleID(1))
        #expect(try await claim.take(for: .seconds(15)))
        await test.store.pass(milliseconds: 15_000)
        #expect(try await notifications(test).postpone(Self.push, after: claim) == false)
        #expect(try await notifications(test).postponedPushes(dueBy: .distantFuture).isEmpty)
    }

    @Test("do not crowd out those of other people")
    func limit() async throws {
        let test = TestMicroblog()
        let server = test.store.acting(as: .user(BlogSpaces.server))
        for number in 0..<BlogLimits.postponedPushesPerPerson {
            let push = PostponedPush(of: "bob", to: TupleID(1), NotificationID(rawValue: UInt64(number)), due: 0)
            _ = try await server.run(Transaction([.init(.always, [push.written(at: 0)])]))
        }
        let problem = try await notifications(test).problem(postponingFor: "bob")
        #expect(problem == "1000 notifications of bob wait for push services, which is the limit")
        #expect(try await notifications(test).problem(postponingFor: "carol") == nil)
    }

    @Test("have the fields that later releases read")
    func tuple() async throws {
        let test = TestMicroblog()
        let push = try await postpone(test, by: 60)
        let fields: [Value] = [.string("postponed push"), .string("bob"), .int(1), .int(2), .int(1), .time(push.due)]
        let template = Template(fields.map { .literal($0) })
        #expect(try await test.store.count(template, in: BlogSpaces.settings).count == 1)
    }

    @Test("Problems with push services are kept for an hour, unless they are solved")
    func problems() async throws {
        let test = TestMicroblog()
        let service = notifications(test)
        let problems = [PushProblem.Cause.certificate, .silence].map { PushProblem(of: "a", with: "push.example", $0) }
        for problem in problems + problems { try await service.remember(problem) }
        #expect(try await Set(service.pushProblems()) == Set(problems))
        try await service.forget(problems[0])
        #expect(try await service.pushProblems() == [problems[1]])
        await test.store.pass(milliseconds: PushProblem.lifetime.milliseconds)
        #expect(try await service.pushProblems().isEmpty)
    }
}

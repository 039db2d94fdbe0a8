import OutgoingHTTP
import Synchronization
import Testing
import Waiting

@Suite("Concurrent requests")
struct HostTurnsTests {
    /// Tasks that are in the middle of something until the test lets them go.
    private final class Gate: Sendable {
        private let state = Mutex<(open: Bool, inside: [String], waiting: [CheckedContinuation<Void, Never>])>(
            (false, [], []))
        var inside: [String] { state.withLock { $0.inside.sorted() } }

        func pass(_ host: String) async {
            await withCheckedContinuation { continuation in
                let isOpen = state.withLock { state in
                    state.inside.append(host)
                    if !state.open { state.waiting.append(continuation) }
                    return state.open
                }
                if isOpen { continuation.resume() }
            }
        }

        func open() {
            let waiting = state.withLock { state in
                state.open = true
                defer { state.waiting = [] }
                return state.waiting
            }
            for continuation in waiting { continuation.resume() }
        }
    }

    @Test("are limited per host and in total, and every request runs eventually")
    func bounds() async throws {
        let (turns, gate) = (HostTurns(perHost: 2, inAll: 3), Gate())
        try await withThrowingTaskGroup(of: Void.self) { group in
            for host in ["a", "a", "a"] {
                group.addTask { _ = await turns.run(host) { (await gate.pass(host), true) } }
            }
            try await eventually("the requests have their turns") { gate.inside == ["a", "a"] }
            for host in ["b", "b"] { group.addTask { _ = await turns.run(host) { (await gate.pass(host), true) } } }
            try await eventually("the requests have their turns") { gate.inside == ["a", "a", "b"] }
            gate.open()
            try await group.waitForAll()
        }
        #expect(gate.inside == ["a", "a", "a", "b", "b"])
    }

    @Test("to slow hosts leave a slot free only for a host that replied promptly last time")
    func slowHosts() async throws {
        let gate = Gate()
        for (time, isPrompt) in [(Duration.seconds(60), true), (.zero, false)] {
            let (turns, slow) = (HostTurns(perHost: 1, inAll: 4, promptly: time), Gate())
            #expect(await turns.run("good") { (1, true) } == 1)
            await withTaskGroup(of: Void.self) { group in
                for host in ["a", "b", "c"] {
                    group.addTask { _ = await turns.run(host) { (await slow.pass(host), true) } }
                }
                try? await eventually("the requests have their turns") { slow.inside == ["a", "b", "c"] }
                let next = Task { await turns.run("good") { (await gate.pass("good"), nil) } != nil }
                if isPrompt {
                    try? await eventually("the requests have their turns") { gate.inside == ["good"] }
                    gate.open()
                } else {
                    next.cancel()
                }
                #expect(await next.value == isPrompt)
                slow.open()
            }
        }
    }

    @Test("are limited to one for a host that did not reply, and a cancelled request is never sent")
    func silentHosts() async throws {
        let (turns, gate) = (HostTurns(perHost: 2, inAll: 3), Gate())
        #expect(await turns.run("a") { (1, false) } == 1)
        let first = Task { await turns.run("a") { (await gate.pass("a"), true) } != nil }
        try await eventually("the requests have their turns") { gate.inside == ["a"] }
        let second = Task { await turns.run("a") { (await gate.pass("a"), true) } != nil }
        second.cancel()
        #expect(await second.value == false)
        gate.open()
        #expect(await first.value)
        #expect(gate.inside == ["a"])
    }
}

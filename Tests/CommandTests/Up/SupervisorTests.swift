import Testing

@testable import starling

@Suite("The supervisor of a server") struct SupervisorTests {
    /// A supervisor whose times are seconds, and what it wants.
    private struct Watched {
        var supervisor = Supervisor("a")
        var now = 0.0

        mutating func step(_ input: Supervisor.Input, after seconds: Double = 0) -> [Supervisor.Action] {
            now += seconds
            return supervisor.step(input, at: .milliseconds(Int64((now * 1_000).rounded())))
        }

        /// The supervisor's actions for an input, without its log messages.
        mutating func commands(_ input: Supervisor.Input, after seconds: Double = 0) -> [Supervisor.Action] {
            step(input, after: seconds).filter { if case .say = $0 { false } else { true } }
        }

        /// Ticks ten times a second until something is to be done.
        mutating func wait(atMost seconds: Double = 1_000) -> (actions: [Supervisor.Action], after: Double) {
            let began = now
            while now - began < seconds {
                let actions = commands(.tick, after: 0.1)
                if !actions.isEmpty { return (actions, now - began) }
            }
            return ([], seconds)
        }

        mutating func serve() {
            _ = step(.begin)
            _ = step(.answered)
        }
    }

    private static func said(_ actions: [Supervisor.Action]) -> String {
        actions.compactMap { if case .say(let text) = $0 { text } else { nil } }.joined(separator: "; ")
    }

    @Test("starts nothing after a stop that came first") func earlyStop() {
        var watched = Watched()
        #expect(watched.commands(.stop) == [.finished])
        #expect(watched.commands(.begin).isEmpty)
    }

    @Test("A server that exits is started again, each time after twice as long, up to the longest") func growingDelays()
    {
        var watched = Watched()
        #expect(watched.commands(.begin) == [.start])
        var delays: [Double] = []
        for number in 1...8 {
            let actions = watched.step(.exited(.signal(9)), after: 1)
            #expect(Self.said(actions).contains("was killed (signal 9): it is started again in"))
            let (next, after) = watched.wait()
            #expect(next == [.start])
            delays.append((after * 10).rounded() / 10)
            #expect(watched.supervisor.restarts == number)
        }
        #expect(delays == [0.5, 1, 2, 4, 8, 16, 30, 30])
    }

    @Test("A server that exits with code 0 is started again, too") func restarted() {
        var watched = Watched()
        watched.serve()
        #expect(Self.said(watched.step(.exited(.code(0)))).contains("it is started again in 500 ms"))
        #expect(watched.wait().actions == [.start])
    }

    @Test("A restart stops the server first, and a second request changes nothing") func beginsAnew() {
        var watched = Watched()
        watched.serve()
        #expect(watched.commands(.restart) == [.terminate])
        #expect(watched.commands(.restart).isEmpty && !watched.supervisor.isServing)
        #expect(watched.commands(.exited(.code(0))).isEmpty)
        #expect(watched.commands(.restart).isEmpty, "it waits to be started as it is")
        #expect(watched.wait().actions == [.start])
    }

    @Test("After a server has served for a minute, its restart delay is the shortest again") func settles() {
        var watched = Watched()
        watched.serve()
        for _ in 0..<3 {
            _ = watched.step(.exited(.code(1)))
            _ = watched.wait()
            _ = watched.step(.answered)
        }
        for _ in 0..<30 { #expect(watched.commands(.answered, after: 2).isEmpty) }
        #expect(Self.said(watched.step(.exited(.code(1)))).contains("in 500 ms"))
    }

    @Test("A server that stops responding is terminated, then killed, then started again") func hangs() {
        var watched = Watched()
        watched.serve()
        for _ in 0..<10 { #expect(watched.wait(atMost: 9).actions.isEmpty && watched.commands(.answered).isEmpty) }
        // Other signs of progress no longer count.
        #expect(watched.commands(.progressed, after: 5).isEmpty)
        let (ended, silence) = watched.wait()
        #expect(ended == [.terminate] && silence > 4.9 && silence < 5.2)
        let (killed, after) = watched.wait()
        #expect(killed == [.kill] && after > 9.9 && after < 10.2)
        #expect(watched.wait(atMost: 100).actions.isEmpty, "and once only")
        #expect(Self.said(watched.step(.exited(.signal(9)))).contains("started again"))
        #expect(watched.wait().actions == [.start])
    }

    @Test("A server that does not serve yet is left running as long as it shows progress")
    func loading() {
        var watched = Watched()
        _ = watched.step(.begin)
        for _ in 0..<10 { #expect(watched.wait(atMost: 590).actions.isEmpty && watched.commands(.progressed).isEmpty) }
        #expect(Self.said(watched.step(.answered)).contains("serves, "))
        #expect(watched.supervisor.isServing)
        var silent = Watched()
        _ = silent.step(.begin)
        let (ended, after) = silent.wait()
        #expect(ended == [.terminate] && after > 599 && after < 601)
    }

    @Test(
        "A server that was removed or has wrong settings is not started again",
        arguments: [(6, "was removed from its cluster"), (2, "correct them as its log says")])
    func final(code: Int32, reason: String) {
        var watched = Watched()
        watched.serve()
        let actions = watched.step(.exited(.code(code)))
        #expect(Self.said(actions).contains(reason) && actions.last == .finished)
        #expect(watched.wait(atMost: 100).actions.isEmpty && watched.supervisor.isOver)
    }

    @Test("A stopping server that still answers gets the time for its transfers, and no more") func transfers() {
        var watched = Watched()
        watched.serve()
        #expect(watched.commands(.restart) == [.terminate])
        for _ in 0..<34 { #expect(watched.commands(.tick, after: 2).isEmpty && watched.commands(.answered).isEmpty) }
        #expect(watched.commands(.tick, after: 2) == [.kill])
    }

    @Test("At shutdown, a running server is terminated, and a pending restart is cancelled") func stops() {
        var running = Watched()
        running.serve()
        #expect(running.commands(.stop) == [.terminate])
        #expect(running.commands(.stop).isEmpty)
        #expect(running.wait().actions == [.kill], "it may hang in its end")
        #expect(running.commands(.exited(.signal(9))) == [.finished])
        var waiting = Watched()
        waiting.serve()
        _ = waiting.step(.exited(.code(1)))
        #expect(waiting.commands(.stop) == [.finished])
        #expect(waiting.wait(atMost: 100).actions.isEmpty)
        var hanging = Watched()
        hanging.serve()
        #expect(hanging.wait().actions == [.terminate])
        #expect(hanging.commands(.stop).isEmpty)
        #expect(hanging.commands(.exited(.code(0))) == [.finished])
    }
}

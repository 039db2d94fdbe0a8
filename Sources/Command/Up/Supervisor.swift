import HTTPServer

/// Decides when to start, stop and restart one server, and when to consider it hanging. It has no clock and no process: its input is what happened,
/// and its output is what to do. All times come from one monotonic clock.
struct Supervisor {
    struct Rules: Equatable, Sendable {
        /// The delay before a restart. It doubles each time, up to `longestDelay`.
        var firstDelay = Duration.milliseconds(500)
        var longestDelay = Duration.seconds(30)
        /// After serving for so long, a server begins with the first delay again.
        var settledAfter = Duration.seconds(60)
        /// A serving server hangs if it has not answered for so long.
        var hangsAfter = Duration.seconds(10)
        /// A starting server may load its data or wait for the others, but it reports progress now and then.
        var hangsAtStartAfter = Duration.seconds(600)
        /// The time between the request to end and the kill.
        var endsWithin = Duration.seconds(10)
        /// For so long after that request, each answer postpones the kill, because the server may be finishing transfers.
        var finishesWithin = Duration.seconds(GatewayLimits.stopTransferSeconds)
    }

    enum Input: Equatable, Sendable {
        case begin
        /// The starting server has sent a message.
        case progressed
        /// The server serves: its replica thread has answered.
        case answered
        case exited(ChildExit)
        case tick
        /// The server must restart, to run the program that is installed now.
        case restart
        case stop
    }

    enum Action: Equatable, Sendable {
        case start
        case terminate
        case kill
        case say(String)
        /// The server will not be started again.
        case finished
    }

    private enum State: Equatable {
        case idle
        /// The process runs, but does not serve yet.
        case starting(since: Duration, heardAt: Duration)
        case serving(since: Duration, answeredAt: Duration)
        /// `killsAt` is nil after the kill.
        case ending(since: Duration, killsAt: Duration?)
        case waiting(until: Duration)
        case over
    }

    let name: String
    let rules: Rules
    private var state = State.idle
    private var delay: Duration
    private var isStopping = false
    private(set) var restarts = 0

    init(_ name: String, rules: Rules = Rules()) {
        self.name = name
        self.rules = rules
        delay = rules.firstDelay
    }

    var isServing: Bool { if case .serving = state { true } else { false } }
    var isOver: Bool { state == .over }

    mutating func step(_ input: Input, at now: Duration) -> [Action] {
        switch input {
        case .begin: return isStopping ? [] : start(at: now)
        case .progressed:
            if case .starting(let since, _) = state { state = .starting(since: since, heardAt: now) }
            return []
        case .answered: return answered(at: now)
        case .exited(let exit): return exited(exit, at: now)
        case .tick: return tick(at: now)
        case .restart: return restart(at: now)
        case .stop: return stop(at: now)
        }
    }

    private mutating func start(at now: Duration) -> [Action] {
        state = .starting(since: now, heardAt: now)
        return [.start]
    }

    private mutating func answered(at now: Duration) -> [Action] {
        switch state {
        case .starting(let since, _):
            state = .serving(since: now, answeredAt: now)
            return [.say("server \(name) serves, \(Figures.text(now - since)) after its start")]
        case .serving(let since, _):
            state = .serving(since: since, answeredAt: now)
            if now - since >= rules.settledAfter { delay = rules.firstDelay }
            return []
        case .ending(let since, _?):
            state = .ending(since: since, killsAt: min(now, since + rules.finishesWithin) + rules.endsWithin)
            return []
        case .idle, .ending, .waiting, .over: return []
        }
    }

    private mutating func exited(_ exit: ChildExit, at now: Duration) -> [Action] {
        guard !isStopping else { return finish("server \(name) \(exit.text)") }
        switch exit {
        case .code(ExitCode.removed.rawValue):
            return finish("server \(name) was removed from its cluster: it is not started again")
        case .code(ExitCode.wrongUsage.rawValue):
            return finish(
                "server \(name) cannot start with its settings: correct them as its log says, and start again"
            )
        case .code, .signal:
            let pause = delay
            delay = min(delay * 2, rules.longestDelay)
            state = .waiting(until: now + pause)
            restarts += 1
            return [
                .say(
                    "server \(name) \(exit.text): it is started again in \(Figures.text(pause)), for the \(ordinal(restarts)) time"
                )
            ]
        }
    }

    private func ordinal(_ number: Int) -> String {
        let suffix =
            switch (number % 10, number % 100) {
            case (_, 11...13): "th"
            case (1, _): "st"
            case (2, _): "nd"
            case (3, _): "rd"
            default: "th"
            }
        return "\(number)\(suffix)"
    }

    private mutating func finish(_ sentence: String) -> [Action] {
        state = .over
        return [.say(sentence), .finished]
    }

    private mutating func tick(at now: Duration) -> [Action] {
        switch state {
        case .idle, .over: return []
        case .starting(_, let heardAt): return end(ifSilent: rules.hangsAtStartAfter, since: heardAt, at: now)
        case .serving(_, let answeredAt): return end(ifSilent: rules.hangsAfter, since: answeredAt, at: now)
        case .ending(let since, let killsAt):
            guard let killsAt, now >= killsAt else { return [] }
            state = .ending(since: since, killsAt: nil)
            return [
                .say("server \(name) does not end by itself within \(Figures.text(killsAt - since)), and is killed"),
                .kill,
            ]
        case .waiting(let until): return now >= until ? start(at: now) : []
        }
    }

    private mutating func end(ifSilent limit: Duration, since heardAt: Duration, at now: Duration) -> [Action] {
        let silence = now - heardAt
        guard silence >= limit else { return [] }
        state = .ending(since: now, killsAt: now + rules.endsWithin)
        return [
            .say("server \(name) runs, but has not answered for \(Figures.text(silence)): it hangs, and is stopped"),
            .terminate,
        ]
    }

    private mutating func restart(at now: Duration) -> [Action] {
        switch state {
        case .starting, .serving:
            state = .ending(since: now, killsAt: now + rules.endsWithin)
            return [.terminate]
        case .idle, .ending, .waiting, .over: return []
        }
    }

    private mutating func stop(at now: Duration) -> [Action] {
        guard !isStopping else { return [] }
        isStopping = true
        switch state {
        case .starting, .serving:
            state = .ending(since: now, killsAt: now + rules.endsWithin)
            return [.terminate]
        case .ending, .over: return []
        case .idle, .waiting:
            state = .over
            return [.finished]
        }
    }
}

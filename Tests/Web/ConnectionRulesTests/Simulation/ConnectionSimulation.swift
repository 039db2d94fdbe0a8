import ByteCoding

@testable import HTTPServer

/// One seeded run of `HTTPConnectionState` with its real parser. The client, the socket, the handlers and the clock are simulated. This class
/// takes the place of `HTTPConnection`. Times are milliseconds since the run began.
final class ConnectionSimulation {
    /// The parties that act. If several are due at the same time, the seed decides.
    enum Party: Int, CaseIterable { case sender, receiver, input, handler, timer, reset, stop, abort }

    /// No correct run comes near this number of steps.
    private static let mostSteps = 50_000

    let plan: RunPlan
    let records: [RequestRecord]
    private let fault: PlantedFault?
    private let start = HTTPConnectionState.Instant.now
    var random: SplitMix
    private(set) var now = 0
    private(set) var state: HTTPConnectionState
    private var dueTimes = [Int?](repeating: nil, count: Party.allCases.count)

    var socket: ModelSocket
    var nextPiece = 0
    var hasEnded = false
    /// The events of the TLS handshake that have not been delivered.
    var handshake: [HTTPConnectionState.Input] = []
    var handler: RunningHandler?
    var output: OutputChecker
    var observed = Observations()
    let settledRequest = SettledRequest()
    /// Nil unless the run was asked to keep it, because describing each step takes longer than the step.
    private(set) var history: [String]?

    init(seed: UInt64, fault: PlantedFault? = nil, keepsHistory: Bool = false) {
        random = SplitMix(seed: seed)
        plan = RunPlan(&random)
        records = plan.requests.map(RequestRecord.init)
        self.fault = fault
        state = HTTPConnectionState(hasCertificate: plan.usesTLS, isProxy: false, at: start) { "today" }
        socket = ModelSocket(capacity: plan.capacity)
        output = OutputChecker(records)
        history = keepsHistory ? [] : nil
        if plan.usesTLS { handshake = [.received([22, 3, 1]), .secured] }
        (self[.reset], self[.stop], self[.abort]) = (plan.resetTime, plan.stopTime, plan.abortTime)
    }

    /// When the party acts next.
    subscript(party: Party) -> Int? {
        get { dueTimes[party.rawValue] }
        set { dueTimes[party.rawValue] = newValue }
    }

    /// Runs until nobody has anything left to do.
    func run() throws(Violation) {
        try performEffects()
        for _ in 0..<Self.mostSteps {
            scheduleNetwork()
            guard let (party, time) = takeNextParty() else { return try checkEnd() }
            try checkWait(of: time - now)
            now = time
            try act(party)
            try checkState()
        }
        throw Violation(rule: .deadline, detail: "the run does not end")
    }

    func note(_ event: @autoclosure () -> String) {
        if history != nil { history?.append("\(now) ms: \(event())") }
    }

    private func takeNextParty() -> (Party, Int)? {
        var next: (index: Int, time: Int)?
        var index = random.number(0...dueTimes.count - 1)
        for _ in dueTimes {
            if let time = dueTimes[index], time < next?.time ?? .max { next = (index, time) }
            index = (index + 1) % dueTimes.count
        }
        guard let next, let party = Party(rawValue: next.index) else { return nil }
        self[party] = nil
        return (party, next.time)
    }

    private func act(_ party: Party) throws(Violation) {
        switch party {
        case .sender: send()
        case .receiver: try acknowledge()
        case .input: try deliverInput()
        case .handler: try stepHandler()
        case .timer:
            try feed(.timerFired)
            try require(self[.timer] ?? .max > now, .deadline, "the timer is due again at once")
        case .reset: reset()
        case .stop:
            observed.isStopping = true
            try feed(.stop)
        case .abort: try feed(.abort)
        }
    }

    // MARK: - Inputs and effects

    func feed(_ input: HTTPConnectionState.Input) throws(Violation) {
        apply(input)
        try performEffects()
    }

    private func apply(_ input: HTTPConnectionState.Input) {
        note("-> \(input.summary)")
        state.apply(fault?.distort(input, &state) ?? input, at: start + .milliseconds(now))
    }

    private func performEffects() throws(Violation) {
        while let next = state.nextEffect() {
            guard let effect = fault.map({ $0.distort(next) }) ?? next else { continue }
            note("   <- \(effect.summary(since: start))")
            if let answer = try perform(effect) { apply(answer) }
        }
    }

    private var wrote: HTTPConnectionState.Input { .wrote(unsent: socket.unsent, written: socket.reportedWritten) }

    /// Returns the effect's answer, if it has one.
    private func perform(_ effect: HTTPConnectionState.Effect) throws(Violation) -> HTTPConnectionState.Input? {
        switch effect {
        case .write(let head, let body, let tail):
            try require(!socket.isOutputFinished && !socket.isClosed, .order, "a write follows the end of the output")
            let isPong = head.first == 0x8a
            try require(!isPong || socket.unsent == 0, .boundedBuffers, "pongs pile up")
            socket.write(head.count + body.count + tail.count)
            try output.read(head + body + tail)
            return wrote
        case .finishOutput:
            socket.isOutputFinished = true
            if !socket.isReset { try output.readEnd(after: socket.written) }
            return wrote
        case .askKernel: return .kernel(socket.isClosed ? nil : socket.counts)
        case .setReading(let isReading):
            socket.isReading = isReading
            socket.lateAllowance = plan.usesTLS ? ModelSocket.lateBytes : 0
        case .setKeepAlive(let isOn): observed.hasKeepAlive = isOn
        case .setTimer(let time):
            self[.timer] = max(now, Int(((time - start) / .milliseconds(1)).rounded())) + random.pick([0, 0, 3])
        case .close(let reset): try close(reset: reset)
        case .handle(let request, let body, _): try startHandler(for: request, body: body)
        case .bodyRead(let result): try resumeReader(with: result)
        case .partWritten(let result): resumeWriter(with: result)
        case .hungUp: observed.isToldOfHangUp = true
        case .settle(let reply, let isDelivered): try settle(reply, isDelivered: isDelivered)
        case .message(let text): try checkMessage(text)
        case .noteUnread(let count): observed.unread = count
        case .startTLS, .endMessages, .notePhase, .reportTLSWithoutCertificate: break
        }
        return nil
    }

    private func close(reset: Bool) throws(Violation) {
        try require(!socket.isClosed, .order, "the socket is closed twice")
        socket.close(reset: reset)
        (self[.timer], self[.input]) = (nil, nil)
        if !socket.isReset { try output.readEnd(after: socket.taken) }
    }
}

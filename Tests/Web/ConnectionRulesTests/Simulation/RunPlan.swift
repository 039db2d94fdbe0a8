import ByteCoding

/// Everything that a seed decides before its run. Times are in milliseconds.
struct RunPlan {
    /// Bytes that the client sends at once.
    struct Piece {
        /// The piece waits until this has arrived at the client.
        enum Gate { case none, previousResponse, permission, responseHead }

        var request: Int
        /// The offset in `bytes` after the piece.
        var end: Int
        var pause: Int
        var gate = Gate.none
    }

    enum Ending { case silence, halfClose, reset }

    /// Whether the client is quick and correct, all handlers are honest, and the server keeps running. Then every request must be served.
    let isOrderly: Bool
    let usesTLS: Bool
    /// The size of the kernel's buffer for output.
    let capacity: Int
    /// The most that a handler writes at once.
    var largestPart: Int { min(30 * capacity, Filler.largestBody / 5) }
    private(set) var requests: [PlannedRequest] = []
    private(set) var handlers: [[HandlerStep]] = []
    /// The frames after the last request, and their offset in `bytes`.
    private(set) var frames: (plan: PlannedFrames, start: Int)?
    private(set) var bytes: [UInt8] = []
    private(set) var pieces: [Piece] = []
    /// The client's last action, after its last piece.
    private(set) var ending = Ending.silence
    /// The client's machine acknowledges up to `step` bytes after each pause, and never more than `total`.
    private(set) var reading = (step: Int.max, pause: 0...20, total: Int.max)
    private(set) var resetTime: Int?
    private(set) var stopTime: Int?
    private(set) var abortTime: Int?

    init(_ random: inout SplitMix) {
        isOrderly = random.chance(oneIn: 4)
        usesTLS = random.chance(oneIn: 5)
        capacity = random.pick([60, 300, 4_000, 64_000, 1_000_000])
        let count = random.pick([1, 1, 2, 2, 3, 4, 6])
        let pipelines = random.chance(oneIn: 2)
        for number in 0..<count {
            let isUpgrade = number == count - 1 && random.chance(oneIn: 3)
            let request = PlannedRequest(number: number, isUpgrade: isUpgrade, mayBeBroken: !isOrderly, &random)
            requests.append(request)
            handlers.append(HandlerStep.plan(for: request, isHonest: isOrderly, largest: largestPart, &random))
            add(request, waitsForPrevious: !pipelines && number > 0, &random)
        }
        if isOrderly {
            if mayCloseHalf, random.chance(oneIn: 2) { ending = .halfClose }
        } else {
            addTrouble(&random)
        }
    }

    /// A client that has closed its half gets neither a tuple nor a WebSocket.
    private var mayCloseHalf: Bool {
        frames == nil && !handlers.joined().contains { if case .expectReply = $0 { true } else { false } }
    }

    private mutating func add(_ request: PlannedRequest, waitsForPrevious: Bool, _ random: inout SplitMix) {
        add(request.head, after: waitsForPrevious ? .previousResponse : .none, &random)
        let waits = request.expectsContinue && !request.isHTTP10 && !random.chance(oneIn: 3)
        add(request.body, after: waits ? .permission : .none, &random)
        guard request.isUpgrade else { return }
        let plan = PlannedFrames(mayBeBroken: !isOrderly, &random)
        frames = (plan, bytes.count)
        add(plan.bytes, after: isOrderly || random.chance(oneIn: 2) ? .responseHead : .none, &random)
    }

    /// Splits the part into pieces: at a few places, near its end where the framing is, or into a trickle of single bytes.
    private mutating func add(_ part: [UInt8], after gate: Piece.Gate, _ random: inout SplitMix) {
        guard !part.isEmpty else { return }
        let trickles = !isOrderly && random.chance(oneIn: 12)
        var ends = [part.count]
        if trickles || random.chance(oneIn: 12) {
            let start = random.number(0...max(0, part.count - 40))
            ends += start + 1..<min(part.count, start + 40)
        } else {
            for _ in 0..<random.pick([0, 0, 1, 2, 5]) {
                ends.append(max(1, part.count - random.number(0...random.pick([8, part.count]))))
            }
        }
        var gate = gate
        for end in Set(ends).sorted() {
            let longest =
                isOrderly || !random.chance(oneIn: 12) ? random.pick([0, 0, 10]) : random.pick([3_000, 200_000])
            let pause = trickles ? 10_000 : random.number(0...longest)
            pieces.append(Piece(request: requests.count - 1, end: bytes.count + end, pause: pause, gate: gate))
            gate = .none
        }
        bytes += part
    }

    private mutating func addTrouble(_ random: inout SplitMix) {
        func time(oneIn count: Int) -> Int? {
            random.chance(oneIn: count) ? random.number(0...random.pick([20, 300, 5_000, 100_000])) : nil
        }
        (resetTime, stopTime, abortTime) = (time(oneIn: 10), time(oneIn: 6), time(oneIn: 10))
        ending = random.pick([.silence, .silence, .silence, .halfClose, .halfClose, .reset])
        if random.chance(oneIn: 2) { pieces.removeLast(random.number(1...random.pick([1, pieces.count]))) }
        switch random.number(0...5) {
        case 0: reading.total = random.pick([0, 100, 1_000, 50_000])
        // Only the last speed is above the minimum.
        case 1, 2: reading = (random.pick([5, 5, 900, 5_000]), 9_000...11_000, .max)
        case 3: reading.pause = 0...2_000
        default: break
        }
    }
}

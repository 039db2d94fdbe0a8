import ByteCoding

@testable import HTTPServer

/// The frames that the simulated client will send on a WebSocket, and their meaning. Offsets count from the first frame.
struct PlannedFrames {
    private(set) var bytes: [UInt8] = []
    private(set) var messages: [(text: String, end: Int)] = []
    /// The offset after which the server must close the WebSocket, and the code that it must give.
    private(set) var closure: (code: Int, end: Int)?

    init(mayBeBroken: Bool, _ random: inout SplitMix) {
        for number in 0..<random.number(0...5) { addMessage("message \(number) é", &random) }
        // The answers to a flood of pings must not pile up.
        if random.chance(oneIn: 4) { for _ in 0..<40 { add(0x89, Filler.bytes(at: 0, count: 20)) } }
        if mayBeBroken, random.chance(oneIn: 2) {
            addViolation(&random)
            add(0x81, Array("too late".utf8))
        } else if random.chance(oneIn: 2) {
            add(0x88, [0x0f, 0xa0])
            closure = (4_000, bytes.count)
        }
    }

    private mutating func addMessage(_ text: String, _ random: inout SplitMix) {
        let payload = Array(text.utf8)
        if random.chance(oneIn: 2) {
            let cut = random.number(0...payload.count)
            add(0x01, Array(payload[..<cut]))
            if random.chance(oneIn: 2) { add(random.pick([0x89, 0x8a]), [7]) }
            add(0x80, Array(payload[cut...]))
        } else {
            add(0x81, payload)
        }
        messages.append((text, bytes.count))
    }

    private mutating func addViolation(_ random: inout SplitMix) {
        let violations: [(code: Int, frame: [UInt8])] = [
            (1_002, [0x81, 0]), (1_002, [0xc1, 0x80]), (1_002, [0x09, 0x80]), (1_002, Self.frame(0x80, [1])),
            (1_003, Self.frame(0x82, [1])), (1_007, Self.frame(0x81, [0xc3])),
            (1_009, [0x81, 0xff, 0, 0, 0, 1, 0, 0, 0, 0]),
        ]
        let violation = random.pick(violations)
        bytes += violation.frame
        closure = (violation.code, bytes.count)
    }

    private mutating func add(_ first: UInt8, _ payload: [UInt8]) { bytes += Self.frame(first, payload) }

    private static func frame(_ first: UInt8, _ payload: [UInt8]) -> [UInt8] {
        let mask: [UInt8] = [0x11, 0x22, 0x44, 0x88]
        return [first, 0x80 | UInt8(payload.count)] + mask + payload.indices.map { payload[$0] ^ mask[$0 % 4] }
    }
}

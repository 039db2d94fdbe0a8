import ByteCoding

@testable import HTTPServer

/// A request that the simulated client will send, and its meaning.
struct PlannedRequest {
    enum Defect { case head, chunk }

    private(set) var method: String
    let path: String
    let isHTTP10: Bool
    let isUpgrade: Bool
    let asksToClose: Bool
    private(set) var expectsContinue = false
    private(set) var defect: Defect?
    /// The number of bytes in the body, up to any defect.
    private(set) var bodyCount = 0
    private(set) var head: [UInt8] = []
    /// The body with its framing.
    private(set) var body: [UInt8] = []

    /// Whether the server must ignore all later requests.
    var isLast: Bool { asksToClose || isUpgrade || defect != nil }

    init(number: Int, isUpgrade: Bool, mayBeBroken: Bool, _ random: inout SplitMix) {
        path = "/\(number)"
        self.isUpgrade = isUpgrade
        method = isUpgrade ? "GET" : random.pick(["GET", "GET", "HEAD", "POST", "POST"])
        isHTTP10 = !isUpgrade && random.chance(oneIn: 6)
        asksToClose = !isUpgrade && random.chance(oneIn: isHTTP10 ? 3 : 12)
        var fields = ["Host: a"]
        if isUpgrade { fields += ["Upgrade: websocket", "Connection: upgrade"] }
        if asksToClose {
            fields += random.pick([["Connection: close"], ["Connection: keep-alive, close"]] + (isHTTP10 ? [[]] : []))
        } else if isHTTP10 {
            fields.append("Connection: keep-alive")
        }
        // A browser's connection has a shorter idle time.
        if random.chance(oneIn: 8) { fields.append("Sec-Fetch-Site: same-origin") }
        if !isUpgrade, method == "POST" || random.chance(oneIn: 8) {
            fields += addBody(isBroken: mayBeBroken && random.chance(oneIn: 6), &random)
        }
        if mayBeBroken, random.chance(oneIn: 25) { fields.append(breakHead(&random)) }
        let lines = ["\(method) \(path) HTTP/1.\(isHTTP10 ? 0 : 1)"] + fields
        head = Array(((random.chance(oneIn: 10) ? "\r\n" : "") + lines.joined(separator: "\r\n") + "\r\n\r\n").utf8)
    }

    /// Returns the fields that announce the body.
    private mutating func addBody(isBroken: Bool, _ random: inout SplitMix) -> [String] {
        let limit = GatewayLimits.bufferedBytes
        bodyCount = random.pick([0, 1, 30, 30, 200, 200, 5_000, limit - 1, limit, limit + 1, Filler.largestBody])
        expectsContinue = random.chance(oneIn: 4)
        let expectation = expectsContinue ? ["Expect: 100-continue"] : []
        guard !isHTTP10, isBroken || random.chance(oneIn: 2) else {
            body = Filler.bytes(at: 0, count: bodyCount)
            return expectation + ["Content-Length: \(bodyCount)"]
        }
        var offset = 0
        while offset < bodyCount {
            let count = min(bodyCount - offset, random.number(1...bodyCount))
            body += Array((String(count, radix: 16) + random.pick(["", "", ";a=b"]) + "\r\n").utf8)
            body += Filler.bytes(at: offset, count: count) + [13, 10]
            offset += count
        }
        if isBroken { defect = .chunk }
        let ends = isBroken ? ["z\r\n\r\n", "1;\r\n", "0\n\n"] : ["0\r\n\r\n", "0;a\r\nB: c\r\n\r\n"]
        body += Array(random.pick(ends).utf8)
        return expectation + ["Transfer-Encoding: chunked"]
    }

    /// Returns the field that makes the head invalid.
    private mutating func breakHead(_ random: inout SplitMix) -> String {
        defect = .head
        if random.chance(oneIn: 3) { return "Host: b" }
        // The server cannot know the method of a head that it cannot parse.
        method = "GET"
        let endless = "A: " + String(repeating: "a", count: GatewayLimits.headerListBytes)
        return random.pick(["Content-Length: 1, 1", "A : b", "A: b\nC: d", endless])
    }
}

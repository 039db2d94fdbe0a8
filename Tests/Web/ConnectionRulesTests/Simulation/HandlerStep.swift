import ByteCoding
import HTTPMessages

@testable import HTTPServer

/// One action of a simulated handler.
enum HandlerStep {
    case pause(milliseconds: Int)
    case readPart
    case readAll
    case expectReply
    /// Responds with this many bytes, and ends the handler.
    case respond(HTTPStatus, count: Int)
    case beginStream(HTTPStatus, declaredLength: Int?)
    case write(count: Int)
    case ping
    case closeWebSocket
    case endStream
    case fail

    /// The steps of one handler. The last of them ends it.
    /// - Parameter largest: the limit for a whole response, and for each part of a stream.
    static func plan(for request: PlannedRequest, isHonest: Bool, largest: Int, _ random: inout SplitMix) -> [Self] {
        let reading: [Self] = random.pick([
            [], [.readPart], [.readAll], [.readAll], [.readPart, pause(&random), .readAll],
        ])
        var steps = [pause(&random)] + reading + [pause(&random)]
        if request.isUpgrade, !random.chance(oneIn: 8) {
            steps += webSocket(isHonest: isHonest, largest: largest, &random)
        } else {
            if random.chance(oneIn: 4) { steps.append(.expectReply) }
            steps += response(to: request, isHonest: isHonest, largest: largest, &random)
        }
        guard !isHonest, random.chance(oneIn: 8) else { return steps }
        return steps.prefix(random.number(0...steps.count - 1)) + [.fail]
    }

    private static func response(
        to request: PlannedRequest, isHonest: Bool, largest: Int, _ random: inout SplitMix
    ) -> [Self] {
        let status = random.pick([HTTPStatus.ok, .ok, .ok, .ok, .notFound, .noContent, .notModified])
        guard random.chance(oneIn: 2) else { return [.respond(status, count: size(upTo: largest, &random))] }
        let parts = (0..<random.number(0...5)).map { _ in size(upTo: largest, &random) }
        let error = isHonest ? 0 : random.pick([0, 0, 0, -1, 1, -100])
        let length = random.chance(oneIn: 2) ? max(0, parts.reduce(0, +) + error) : nil
        var steps: [Self] = [.beginStream(status, declaredLength: length)]
        if !isHonest, random.chance(oneIn: 5) { steps.append(.readAll) }
        // The server does not call the producer of a body for HEAD.
        for count in parts where request.method != "HEAD" { steps += [.write(count: count), pause(&random)] }
        return steps + [!isHonest && random.chance(oneIn: 4) ? .fail : .endStream]
    }

    private static func webSocket(isHonest: Bool, largest: Int, _ random: inout SplitMix) -> [Self] {
        var steps: [Self] = [.beginStream(.switchingProtocols, declaredLength: nil)]
        for _ in 0..<random.number(0...5) { steps += [.write(count: size(upTo: largest, &random)), pause(&random)] }
        for _ in 0..<random.pick(isHonest ? [0, 2] : [0, 2, 5]) { steps += [.ping, .pause(milliseconds: 15_000)] }
        return steps + (random.chance(oneIn: 3) ? [.closeWebSocket, pause(&random), .endStream] : [.endStream])
    }

    private static func size(upTo largest: Int, _ random: inout SplitMix) -> Int {
        random.number(0...random.pick([0, 20, 500, largest]))
    }

    /// A few pauses outlast every deadline of a connection.
    private static func pause(_ random: inout SplitMix) -> Self {
        .pause(
            milliseconds: random.chance(oneIn: 25) ? 260_000 : random.number(0...random.pick([0, 0, 5, 100, 4_000])))
    }
}

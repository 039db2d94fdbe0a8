import HTTPMessages

@testable import HTTPServer

extension [UInt8] {
    fileprivate var summary: String {
        "\(count) bytes " + String(decoding: prefix(160), as: UTF8.self).debugDescription + (count > 160 ? "..." : "")
    }
}

extension HTTPConnectionState.Input {
    /// One line for the history of a run.
    var summary: String {
        switch self {
        case .received(let bytes): "received \(bytes.summary)"
        case .writePart(let bytes): "writePart of \(bytes.count) bytes"
        case .respond(let response): "respond \(response.status.code), length \(response.body.contentLength ?? -1)"
        case .expect: "expect"
        default: "\(self)"
        }
    }
}

extension HTTPConnectionState.Effect {
    /// One line for the history of a run. It is the same in each replay, so it has no absolute time.
    func summary(since start: HTTPConnectionState.Instant) -> String {
        switch self {
        case .write(let head, let body, let tail): "write \((head + body + tail).summary)"
        case .setTimer(let time): "setTimer for \(Int(((time - start) / .milliseconds(1)).rounded())) ms"
        case .handle(let request, let body, _):
            "handle \(request.method.rawValue) \(request.path)" + (body.map { " with \($0.count) bytes" } ?? "")
        case .bodyRead(.success(let bytes?)): "bodyRead of \(bytes.count) bytes"
        case .settle(_, let isDelivered): isDelivered ? "settle as delivered" : "settle as lost"
        case .notePhase(let phase): "notePhase \("\(phase)".prefix { $0 != "(" })"
        default: "\(self)"
        }
    }
}

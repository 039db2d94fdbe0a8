import Foundation
import StarlingSockets

/// The two routes that the benchmarks use.
struct Handler: Sendable {
    private struct Draft: Decodable {
        var status: String
    }

    private struct Answer: Encodable {
        var id: String
    }

    let home: [UInt8]?

    func response(to head: HTTPHead, body: [UInt8]) -> (status: String, json: [UInt8]) {
        switch (head.method, head.target.prefix { $0 != "?" }) {
        case ("POST", "/api/v1/statuses"):
            guard let draft = try? JSONDecoder().decode(Draft.self, from: Data(body)),
                let json = try? JSONEncoder().encode(Answer(id: String(draft.status.utf8.count)))
            else { return ("400 Bad Request", []) }
            return ("200 OK", Array(json))
        case ("GET", "/api/v1/timelines/home"):
            guard let home else { fallthrough }
            return ("200 OK", home)
        default: return ("404 Not Found", [])
        }
    }
}

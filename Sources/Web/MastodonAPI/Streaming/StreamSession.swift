import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import StarlingCollections
import TupleJSON

/// The streams that a WebSocket's client follows. It sends `{"type":"subscribe","stream":"hashtag","tag":"tea"}` and `unsubscribe` as often as it
/// likes.
struct StreamSession: APIPart {
    let parts: APIParts
    let call: Call
    private let socket: WebSocket
    private let outlet: StreamOutlet

    private struct Followed {
        var place: MastodonStreams.Table.Place
        /// Each stream costs time for many posts, so it counts as an open request. The first one uses the connection's ticket, and has none here.
        var ticket: OpenRequests.Ticket?
    }

    init(parts: APIParts, call: Call, socket: WebSocket, access: StreamAccess) {
        self.parts = parts
        self.call = call
        self.socket = socket
        outlet = StreamOutlet(connection: call.context.connection, access: access)
    }

    /// Writes events until the client disconnects, or stops reading.
    func write() async throws { try await outlet.drain { try await socket.send($0) } }

    /// Makes the texts of the client's personal events until it disconnects.
    func makePersonalEvents() async { await PersonalEvents(parts: parts).run(for: outlet, in: call.context) }

    /// Reads the client's messages until it disconnects.
    /// - Parameter name: the stream that the address names.
    func listen(beginningWith name: String?) async {
        // The keys are the names that the client gets with each event.
        var following: [[String]: Followed] = [:]
        defer { for followed in following.values { streams.table.remove(followed.place) } }
        if let name { follow(name, tag: call.parameters["tag"], list: call.parameters["list"], true, &following) }
        for await message in socket.messages {
            // Ignore messages that are not JSON or have an unknown type, as Mastodon's server does.
            guard let json = try? JSONParser.parse(Array(message.utf8)), let type = json["type"]?.word,
                ["subscribe", "unsubscribe"].contains(type)
            else { continue }
            follow(
                json["stream"]?.word ?? "", tag: json["tag"]?.word, list: json["list"]?.word, type == "subscribe",
                &following)
        }
    }

    private func follow(
        _ name: String, tag: String?, list: String?, _ isWanted: Bool,
        _ following: inout [[String]: Followed]
    ) {
        let label = [name] + [name.hasPrefix("hashtag") ? tag : nil, name == "list" ? list : nil].compactMap { $0 }
        // End the stream before the name is checked, because the list may have been deleted since.
        if !isWanted, let followed = following.removeValue(forKey: label) {
            return streams.table.remove(followed.place)
        }
        do {
            let stream = try StreamName(name, tag: tag, list: list, for: call, relationships)
            guard isWanted, following[label] == nil else { return }
            guard following.count < GatewayLimits.streamsPerSocket else {
                throw APIError(
                    .tooManyRequests, "too-many",
                    "A connection follows at most \(GatewayLimits.streamsPerSocket) streams")
            }
            let ticket: OpenRequests.Ticket? =
                try following.isEmpty ? nil : openRequests.enter(.stream, for: call.context.caller.name)
            let client = StreamClient(of: call, label: label)
            let place = streams.table.add(
                .init(client: client, outlet: outlet), to: .init(stream: stream, reader: call.reader))
            following[label] = Followed(place: place, ticket: ticket)
        } catch {
            let refusal = error as? APIError ?? .malformed("\(error)")
            let answer: JSON = ["error": .string(refusal.message), "status": .count(refusal.status.code)]
            outlet.send(answer.bytes)
        }
    }
}

extension JSON {
    /// The value as a text. Some clients send a list with one element.
    fileprivate var word: String? {
        switch self {
        case .string(let text): text
        case .int(let number): String(number)
        case .array(let elements): elements.first?.word
        default: nil
        }
    }
}

import StarlingSockets

/// Everything that an `HTTPParser` finds in a stream.
struct ParsedMessages: Equatable {
    struct Message: Equatable {
        let head: HTTPHead
        var body: [UInt8] = []
        /// The offset in the stream at which the message ends; nil if it is incomplete.
        var end: Int?

        static func == (a: Message, b: Message) -> Bool {
            let (x, y) = (a.head, b.head)
            return (x.method, x.target, x.status, x.minorVersion) == (y.method, y.target, y.status, y.minorVersion)
                && (x.keepsAlive, x.hasBody, a.body, a.end) == (y.keepsAlive, y.hasBody, b.body, b.end)
                && x.fields.elementsEqual(y.fields, by: ==)
        }
    }

    private(set) var messages: [Message] = []
    private(set) var problem: HTTPParser.Problem?

    /// - Throws: a finding if the events are out of order, or if the parser goes on after a problem.
    init(_ pieces: [[UInt8]], by parser: HTTPParser) throws {
        var appended = 0
        for piece in pieces where problem == nil {
            parser.append(piece)
            appended += piece.count
            do {
                while let event = try parser.next() { try add(event, at: appended - parser.unusedCount) }
            } catch let error as HTTPParser.Problem {
                problem = error
                parser.append(Array(HTTPSamples.get.utf8))
                try require((try? parser.next()) == nil, "the parser goes on after a problem")
            }
        }
    }

    private mutating func add(_ event: HTTPParser.Event, at offset: Int) throws {
        let isInMessage = messages.last.map { $0.end == nil } ?? false
        switch event {
        case .head(let head) where !isInMessage: messages.append(Message(head: head))
        case .body(let bytes) where isInMessage && !bytes.isEmpty: messages[messages.count - 1].body += bytes
        case .end where isInMessage: messages[messages.count - 1].end = offset
        default: throw Finding("an event is out of order: \(event)")
        }
    }
}

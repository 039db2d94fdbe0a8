import TupleSpace

/// Replies that wait for a later pass. A short query may ask for megabytes, and one write may wake very many readers. So each pass creates only a
/// limited amount, and clients that do not read are detected before all their replies are created.
struct DeferredReplies: Sendable {
    struct Answer: Sendable {
        var token: RequestToken
        var reader: Requester
        /// An encoded `Reply`.
        var reply: [UInt8]
        /// The position of the state that it was read from; nil for the present one.
        var position: Position?
        /// Whether a later answer shares the reply's memory, and pays for it.
        var isCopy = false
    }

    enum Item: Sendable {
        /// A read, which may also be answered from any later state.
        case read(ReadRounds.Read)
        case answer(Answer)

        fileprivate var request: (token: RequestToken, reader: Requester, bytes: Int) {
            switch self {
            case .read(let read): (read.token, read.reader, read.query.count)
            case .answer(let answer): (answer.token, answer.reader, answer.isCopy ? 0 : answer.reply.count)
            }
        }
    }

    private var items = Turns<Item>()
    /// The requests whose clients still wait.
    private var wanted: Set<RequestToken> = []
    private(set) var held = Holdings()

    var isEmpty: Bool { items.isEmpty }

    mutating func append(_ item: Item) {
        let (token, reader, bytes) = item.request
        items.append(item, of: reader)
        wanted.insert(token)
        held.add(bytes: bytes, for: reader)
    }

    mutating func next() -> Item? {
        while let item = items.next() {
            let (token, reader, bytes) = item.request
            held.remove(bytes: bytes, for: reader)
            if wanted.remove(token) != nil { return item }
        }
        return nil
    }

    mutating func forget(_ token: RequestToken) {
        guard !wanted.isEmpty else { return }
        wanted.remove(token)
    }
}

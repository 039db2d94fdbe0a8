import StarlingCollections
import TupleSpace

/// Replies that wait for a later pass. A short query may ask for megabytes, and one write may wake very many readers. So each pass creates only a
/// limited amount, and clients that do not read are detected before all their replies are created.
struct DeferredReplies: Sendable {
    enum Item: Sendable {
        /// A read, which may also be answered from any later state.
        case read(ReadRounds.Read)
        case reply(RequestToken, Reply)
        /// An encoded reply, and the position of the state that it was read from.
        case answer(RequestToken, [UInt8], Position)

        var token: RequestToken {
            switch self {
            case .read(let read): read.token
            case .reply(let token, _), .answer(let token, _, _): token
            }
        }
    }

    private var items: Deque<Item> = []
    /// The requests whose clients still wait.
    private var wanted: Set<RequestToken> = []

    var isEmpty: Bool { items.isEmpty }
    var count: Int { items.count }

    mutating func append(_ item: Item) {
        items.append(item)
        wanted.insert(item.token)
    }

    mutating func next() -> Item? {
        while let item = items.popFirst() {
            if wanted.remove(item.token) != nil { return item }
        }
        return nil
    }

    mutating func forget(_ token: RequestToken) {
        guard !wanted.isEmpty else { return }
        wanted.remove(token)
    }
}

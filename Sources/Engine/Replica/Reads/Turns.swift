import StarlingCollections
import TupleSpace

/// A queue in which readers take turns, so that a reader with many items delays only their own.
struct Turns<Item: Sendable>: Sendable {
    /// No queue is empty.
    private var queues: [Requester: Deque<Item>] = [:]
    private var order: Deque<Requester> = []
    private(set) var count = 0

    var isEmpty: Bool { order.isEmpty }

    mutating func append(_ item: Item, of reader: Requester) {
        if queues.index(forKey: reader) == nil { order.append(reader) }
        queues[reader, default: []].append(item)
        count += 1
    }

    mutating func next() -> Item? {
        guard let reader = order.popFirst(), let index = queues.index(forKey: reader) else { return nil }
        let item = queues.values[index].popFirst()
        if queues.values[index].isEmpty { queues.remove(at: index) } else { order.append(reader) }
        count -= 1
        return item
    }

    mutating func removeAll(where isRemoved: (Item) -> Bool) {
        for reader in order { queues[reader]?.removeAll(where: isRemoved) }
        queues = queues.filter { !$0.value.isEmpty }
        order.removeAll { [queues] in queues[$0] == nil }
        count = queues.values.reduce(0) { $0 + $1.count }
    }
}

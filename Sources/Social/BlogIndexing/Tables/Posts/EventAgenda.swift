import BlogModel
import ByteCoding
import TupleSpace

/// The events of each topic, in the order in which they end.
struct EventAgenda {
    private struct Row: FlatRow, FlatKey {
        /// A hash of the topic's key.
        var topic: UInt64
        var end: WallTime
        @FlatID var post: TupleID

        var key: Self { self }

        static func < (one: Self, other: Self) -> Bool {
            (one.topic, one.end, one.post) < (other.topic, other.end, other.post)
        }
    }

    private let rows = StoredTable<Row>()

    private static func hash(_ topic: String) -> UInt64 {
        var hash = StableHash()
        Array(topic.utf8).withUnsafeBytes { hash.mix($0) }
        return hash.value
    }

    func set(_ plan: EventPlan, of post: TupleID, in topic: String, isPresent: Bool) {
        let row = Row(topic: Self.hash(topic), end: plan.lastMoment, post: post)
        if isPresent { rows.set(row) } else { rows.remove(row) }
    }

    /// Goes on while `visit` returns true. It also gets the events of another topic with the same hash.
    func forEach(in topic: String, from time: WallTime, latestFirst: Bool, _ visit: (TupleID) -> Bool) {
        let topic = Self.hash(topic)
        rows.forEach(
            from: Row(topic: topic, end: time, post: .zero), to: Row(topic: topic, end: .distantFuture, post: .max),
            descending: latestFirst
        ) { visit($0.post) }
    }
}

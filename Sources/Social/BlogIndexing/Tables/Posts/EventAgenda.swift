import BlogModel
import ByteCoding
import TupleSpace

/// The events of each topic, in the order in which they end.
struct EventAgenda {
    fileprivate struct Row: FlatRow, FlatKey {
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

    /// The next events of all topics. After the last one, the cursor begins again.
    func posts(endingAfter time: WallTime, from cursor: inout AgendaCursor) -> [TupleID] {
        var (found, examined, next): ([TupleID], Int, AgendaCursor) = ([], 0, AgendaCursor())
        rows.forEach(from: cursor.row, to: Row(topic: .max, end: .distantFuture, post: .max)) { row in
            guard found.count < AgendaCursor.step.found, examined < AgendaCursor.step.examined else {
                next.row = row
                return false
            }
            examined += 1
            if row.end > time { found.append(row.post) }
            return true
        }
        cursor = next
        return found
    }
}

/// A place among the events of all topics.
package struct AgendaCursor {
    fileprivate static let step: (found: Int, examined: Int) = (250, 10_000)
    fileprivate var row = EventAgenda.Row(topic: 0, end: .epoch, post: .zero)

    package var isAtStart: Bool { row.post == .zero }

    package init() {}
}

import BlogModel
import TupleSpace

/// Favourites and boosts on their way into the lists of people, while an index is built.
///
/// The lists of a thousand people do not fit into the processor's caches, and each insertion would wait for memory. So the marks are gathered, and then
/// each person gets all of theirs at once.
struct GatheredMarks {
    struct Mark {
        var id: TupleID
        var post: TupleID
        /// The number of the person who marked the post.
        var by: PersonID
        /// The number of the person to notify; nil if there is none.
        var notified: PersonID?
        var reaction: Reaction
    }

    /// How many marks are gathered at a time.
    private static let limit = 1 << 16

    private var marks: ContiguousArray<Mark> = []
    /// The same marks by person. The array is kept, because the system would have to clear the memory of each new one.
    private var sorted: ContiguousArray<Mark> = []

    /// The marks that an equal, later one has replaced, each with the notified person.
    private var replaced: [TupleID: PersonID] = [:]

    var isFull: Bool { marks.count >= Self.limit }

    mutating func add(_ mark: Mark) { marks.append(mark) }

    mutating func withdraw(_ id: TupleID, from reader: PersonID) { replaced[id] = reader }

    /// Moves all marks to the lists of those who made them, and to the notifications of the posts' authors.
    mutating func move(to state: BlogIndex.State) {
        sort(among: state.people.count) { $0.by }
        for mark in sorted {
            switch mark.reaction {
            case .boost: state.people.list(boost: mark.id, by: mark.by, isPresent: true)
            case .favourite: state.people.list(favourite: mark.id, by: mark.by, isPresent: true)
            }
        }
        sort(among: state.people.count) { $0.notified }
        for mark in sorted {
            guard let notified = mark.notified, replaced.isEmpty || replaced.removeValue(forKey: mark.id) == nil else {
                continue
            }
            state.notifier.notify(
                notified,
                .init(
                    id: NotificationID(mark.id), kind: mark.reaction.notification, from: mark.by,
                    post: mark.post, pollEnd: nil)
            )
        }
        for (id, reader) in replaced { state.notifier.retract(state.people.name(of: reader), id) }
        replaced = [:]
        marks.removeAll(keepingCapacity: true)
    }

    /// Fills `sorted` by a counting sort, which keeps the order of each person's marks. Marks without a person come first.
    /// - Parameter person: not a key path, which Swift would look up for each mark.
    private mutating func sort(among people: Int, by person: (Mark) -> PersonID?) {
        var starts = ContiguousArray<Int>(repeating: 0, count: people + 2)
        for mark in marks { starts[(person(mark)?.index ?? -1) + 2] += 1 }
        for index in 1..<starts.count { starts[index] += starts[index - 1] }
        if sorted.count != marks.count { sorted = marks }
        sorted.withUnsafeMutableBufferPointer { [marks] sorted in
            for mark in marks {
                let index = (person(mark)?.index ?? -1) + 1
                sorted[starts[index]] = mark
                starts[index] += 1
            }
        }
    }
}

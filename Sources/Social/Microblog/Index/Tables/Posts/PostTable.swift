import TupleSpace

/// The author and topic of each post, by its id.
struct PostTable {
    struct Place: BitwiseCopyable, Sendable {
        var author: PersonID
        /// `notPublic` unless the post is in the public timeline.
        var topic: TopicID
    }

    let places = StoredIDTable<TupleID, Place>()

    subscript(id: TupleID) -> Place? {
        get { places[id] }
        set { places[id] = newValue }
    }

    mutating func remove(_ id: TupleID) -> Place? { places.removeValue(forKey: id) }
}

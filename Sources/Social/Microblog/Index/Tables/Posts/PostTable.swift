import TupleSpace

/// A post's author and topic. For most public posts, `ReadAccess` needs nothing else.
struct PostHeader: BitwiseCopyable, Sendable {
    var author: PersonID
    /// `notPublic` unless the post is in the public timeline.
    var topic: TopicID
}

/// The header of each post, by its id. A post is in the index exactly while it has one.
struct PostTable {
    let places = StoredIDTable<TupleID, PostHeader>()

    subscript(id: TupleID) -> PostHeader? {
        get { places[id] }
        nonmutating set { places[id] = newValue }
    }

    func remove(_ id: TupleID) -> PostHeader? { places.removeValue(forKey: id) }
}

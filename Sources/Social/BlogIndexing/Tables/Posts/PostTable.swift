import TupleSpace

/// A post's author and topic. For most public posts, `ReadAccess` needs nothing else.
package struct PostHeader: BitwiseCopyable, Sendable {
    package internal(set) var author: PersonID
    /// `notPublic` unless the post is in the public timeline.
    package internal(set) var topic: TopicID
}

/// The header of each post, by its id. A post is in the index exactly while it has one.
package struct PostTable {
    /// The name of this property is part of `IndexStore.format`: another one would make all servers rebuild the index.
    private let places = StoredIDTable<TupleID, PostHeader>()

    package internal(set) subscript(id: TupleID) -> PostHeader? {
        get { places[id] }
        nonmutating set { places[id] = newValue }
    }

    /// The newest posts between the bounds, which are excluded. The newest comes first.
    package func newest(_ limit: Int, above: TupleID?, below: TupleID?) -> [(id: TupleID, value: PostHeader)] {
        places.newest(limit, above: above, below: below)
    }

    package func oldest(_ limit: Int, above id: TupleID) -> [TupleID] { places.oldest(limit, above: id) }

    func remove(_ id: TupleID) -> PostHeader? { places.removeValue(forKey: id) }
}

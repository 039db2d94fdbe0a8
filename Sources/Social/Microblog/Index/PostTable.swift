/// The author and topic of each post, by its id.
struct PostTable {
    struct Place: BitwiseCopyable, Sendable {
        var author: Int32
        var topic: Int32
    }

    /// The topic of posts that are not public.
    static let noTopic: Int32 = -1

    let places = StoredIDTable<Place>()

    subscript(id: UInt64) -> Place? {
        get { places[id] }
        set { places[id] = newValue }
    }

    mutating func remove(_ id: UInt64) -> Place? { places.removeValue(forKey: id) }
}

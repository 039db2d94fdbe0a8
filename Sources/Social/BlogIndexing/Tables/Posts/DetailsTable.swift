import BlogModel
import TupleSpace

/// The details of posts. Most posts have the same as many others, and share them.
struct DetailsTable {
    /// The number of details that are not shared.
    static let unshared: UInt64 = 0

    private let common = StoredSharedValues<PostDetails>()
    private let own = StoredValues<TupleID, PostDetails>()

    /// - Parameter id: the id of the tuple or the post.
    /// - Returns: the number that the caller must keep with the id.
    func add(_ details: PostDetails, _ id: TupleID) -> UInt64 {
        if details.areCommon { return common.add(details) }
        own[id] = details
        return Self.unshared
    }

    /// Adds shared details once more.
    func use(_ number: UInt64) { common.use(number) }

    subscript(number: UInt64, id: TupleID) -> PostDetails? { number == Self.unshared ? own[id] : common[number] }

    func remove(_ number: UInt64, _ id: TupleID) {
        if number == Self.unshared { own[id] = nil } else { common.remove(number) }
    }
}

extension PostDetails: StorableValue {
    var stored: Value { value }

    /// The entries of remote posts are trusted, because `stored` has them only for these.
    init?(stored: Value) {
        guard let entries = stored.entries else { return nil }
        self.init(entries, isRemote: true, mayBeEvent: true)
    }

    /// Whether many posts have the same details.
    fileprivate var areCommon: Bool {
        attachments.allSatisfy { $0 == .placeholder } && question == nil && news == nil && warning.isEmpty
    }

    /// The details without the addresses and descriptions of pictures. The index does not need them for remote posts,
    /// of which there are many.
    var outline: PostDetails {
        var outline = self
        outline.attachments = attachments.isEmpty ? [] : [.placeholder]
        outline.remote = nil
        return outline
    }
}

extension AttachedPicture {
    /// Stands for all pictures of a remote post.
    fileprivate static let placeholder = AttachedPicture(id: .zero, description: "", width: 0, height: 0)
}

import BlogModel
import TupleSpace

/// By author and image, the posts that show the image, as this author claims. Somebody else may have written the posts.
package struct PicturedPosts {
    private struct Row: FlatRow, FlatKey {
        /// The hash of the name.
        var author: UInt64
        @FlatID var image: TupleID
        @FlatID var post: TupleID

        var key: Self { self }

        static func < (one: Self, other: Self) -> Bool {
            (one.author, one.image, one.post) < (other.author, other.image, other.post)
        }
    }

    private let rows = StoredTable<Row>()
    private let hash = StoredHash()

    var isEmpty: Bool { rows.isEmpty }

    func set(_ image: TupleID, in post: TupleID, by name: AccountName, isPresent: Bool) {
        let row = Row(author: hash.of(equal: name.text), image: image, post: post)
        if isPresent { rows.set(row) } else { rows.remove(row) }
    }

    /// In ascending order.
    package func posts(showing image: TupleID, by name: AccountName) -> [TupleID] {
        var posts: [TupleID] = []
        forEach(showing: image...image, by: name) { post in
            posts.append(post)
            return true
        }
        return posts
    }

    /// Stops at the first such post, because thousands may show the same image.
    func hasPost(
        showing image: TupleID, by name: AccountName, amongOldest limit: Int = .max, where isWanted: (TupleID) -> Bool
    ) -> Bool {
        var (isFound, rest) = (false, limit)
        forEach(showing: image...image, by: name) { post in
            isFound = isWanted(post)
            rest -= 1
            return !isFound && rest > 0
        }
        return isFound
    }

    /// Calls `visit` with a post once for each of these images that it shows, until it returns false.
    func forEach(showing images: ClosedRange<TupleID>, by name: AccountName, _ visit: (TupleID) -> Bool) {
        let author = hash.of(equal: name.text)
        rows.forEach(
            from: Row(author: author, image: images.lowerBound, post: .zero),
            to: Row(author: author, image: images.upperBound, post: .max)
        ) { visit($0.post) }
    }
}

import Blobs

/// Finds the next page of a bucket's listing. A listing is complete or fails, because callers take a missing name for a
/// missing backup or picture.
struct ListingCursor {
    enum Position: Hashable {
        /// After this key, or at the beginning if the key is empty.
        case after(String)
        /// The service's continuation token.
        case token(String)
    }

    /// The maximum number of empty pages in a row. A bucket with versions sends one for about 1,000 deleted objects.
    static let emptyPageLimit = 10_000

    private(set) var position: Position
    /// The tokens and last keys of all pages so far.
    private var seen: Set<Position>
    private var emptyPages = 0
    private let setting: String

    /// - Parameter setting: the name of the setting with the bucket's URL, for error messages.
    init(after key: String, setting: String) {
        position = .after(key)
        seen = [position]
        self.setting = setting
    }

    /// Moves past a truncated page.
    /// - Parameters:
    ///   - lastKey: nil if the page is empty.
    ///   - token: nil or empty if the service gives none.
    mutating func advance(lastKey: String?, token: String?) throws(BlobFailure) {
        let byKey = lastKey.map(Position.after)
        let byToken = token.flatMap { $0.isEmpty ? nil : Position.token($0) }
        guard let next = byToken ?? byKey else { throw failure("does not say where the list continues") }
        // A service may send the same page with a new token each time, so the key counts, too.
        for mark in [byKey, byToken].compactMap(\.self) where !seen.insert(mark).inserted {
            throw failure("repeats a page of the list")
        }
        emptyPages = lastKey == nil ? emptyPages + 1 : 0
        guard emptyPages <= Self.emptyPageLimit else {
            throw failure("sent more than \(Self.emptyPageLimit) empty pages in a row")
        }
        position = next
    }

    private func failure(_ fault: String) -> BlobFailure {
        BlobFailure(
            .unavailable,
            "The object store cannot list all its files: it \(fault). Check that the service in \(setting) supports ListObjectsV2."
        )
    }
}

import Microblog
import Synchronization
import TupleSpace

/// Keeps the HTML of the posts in lists, so that a post is rendered once for all readers who see it alike.
///
/// The caller reads each post with the reader's rights, as it would without this cache. An entry is used only if its whole source
/// is equal, so nothing needs to be removed when a post changes.
final class RenderedPosts: Sendable {
    static let byteLimit = 8 << 20

    /// Selects the entry. Readers who see a post differently should not evict each other's HTML.
    private struct Key: Hashable {
        var id: TupleID
        var reader: PostSource.Reader
        var filters: PostFilter.Place?
        var flags: [Bool]
    }

    private final class Entry: Sendable {
        let source: PostSource
        let html: HTMLWithGaps
        /// An estimate, with the source.
        let bytes: Int

        init(_ source: PostSource, hasNext: Bool) {
            typealias Gap = HTMLWithGaps.Gap
            let fields = PostFormFields(
                token: Gap.token.placeholder, back: Gap.back.placeholder, next: hasNext ? Gap.next.placeholder : nil)
            html = HTMLWithGaps(Array(PostView(source, fields).html.utf8))
            self.source = source
            // Lists show only the beginning of a long post.
            let posts = [source.status.original.post, source.quoted?.status.original.post, source.surroundings.parent]
            bytes = html.byteCount + posts.reduce(0) { $0 + ($1?.estimatedBytes ?? 0) }
        }
    }

    /// When the recent entries fill half of the limit, they replace the earlier ones.
    private struct Entries {
        var recent: [Key: Entry] = [:]
        var earlier: [Key: Entry] = [:]
        var recentBytes = 0
    }

    private let entries = Mutex(Entries())
    private let halfLimit: Int

    init(byteLimit: Int = RenderedPosts.byteLimit) { halfLimit = byteLimit / 2 }

    /// The number of entries, and their estimated size.
    var size: (count: Int, bytes: Int) {
        let all = entries.withLock { Array($0.recent.values) + $0.earlier.values }
        return (all.count, all.reduce(0) { $0 + $1.bytes })
    }

    /// The same as `PostView(source, fields).html`.
    func html(of source: PostSource, _ fields: PostFormFields) -> String {
        guard source.isLasting else { return PostView(source, fields).html }
        return entry(for: source, hasNext: fields.next != nil).html.filled { gap in
            gap == .token ? fields.token : gap == .back ? fields.back : fields.next ?? ""
        }
    }

    private func entry(for source: PostSource, hasNext: Bool) -> Entry {
        let post = source.status.original.post
        let key = Key(
            id: source.status.id, reader: source.reader, filters: source.filters,
            flags: [hasNext, post.isFavourite, post.isBoosted, post.isBookmarked, post.mayQuote])
        let (recent, earlier) = entries.withLock { ($0.recent[key], $0.earlier[key]) }
        if let recent, recent.source == source { return recent }
        let entry = earlier.flatMap { $0.source == source ? $0 : nil } ?? Entry(source, hasNext: hasNext)
        guard entry.bytes <= halfLimit else { return entry }
        // The dropped entries are returned, so that they are freed after the lock is released.
        _ = entries.withLock { entries -> [Key: Entry] in
            entries.recentBytes -= entries.recent.removeValue(forKey: key)?.bytes ?? 0
            let dropped = entries.earlier
            if entries.recentBytes + entry.bytes > halfLimit { entries = Entries(earlier: entries.recent) }
            entries.recent[key] = entry
            entries.recentBytes += entry.bytes
            return dropped
        }
        return entry
    }
}

extension PostContent {
    /// The memory of a post's own copy: its text, the spans of a remote one, and the accounts and files that it names.
    fileprivate var estimatedBytes: Int {
        2_000 + 4 * message.utf8.count + 500 * (mentioned.count + pictures.count + emoji.count)
    }
}

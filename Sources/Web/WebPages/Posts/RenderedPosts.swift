import HTMLTemplates
import Microblog
import StarlingCollections
import Synchronization
import TupleSpace

/// Keeps the HTML of the posts in lists, so that a post is rendered once for all readers who see it alike.
///
/// The caller reads each post with the reader's rights, as it would without this cache. An entry is used only if its whole source
/// is equal, so nothing needs to be removed when a post changes.
final class RenderedPosts: Sendable {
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
            html = HTMLWithGaps(Array(PostView(source, fields).html.markup.utf8))
            self.source = source
            // Lists show only the beginning of a long post.
            let posts = [source.status.original.post, source.quoted?.status.original.post, source.surroundings.parent]
            bytes = html.byteCount + posts.reduce(0) { $0 + ($1?.renderedBytes ?? 0) }
        }
    }

    private let entries: Mutex<ByteCache<Key, Entry>>

    init(byteLimit: Int) { entries = Mutex(ByteCache(limit: byteLimit)) }

    /// The number of entries, and their estimated size.
    var size: (count: Int, bytes: Int) { entries.withLock { $0.size } }

    /// The same as `PostView(source, fields).html`.
    func html(of source: PostSource, _ fields: PostFormFields) -> HTML {
        guard source.isLasting else { return PostView(source, fields).html }
        return entry(for: source, hasNext: fields.next != nil).html.filled { gap in
            gap == .token ? fields.token : gap == .back ? fields.back : fields.next ?? ""
        }
    }

    private func entry(for source: PostSource, hasNext: Bool) -> Entry {
        let post = source.status.original.post
        let key = Key(
            id: source.status.id, reader: source.reader, filters: source.filters,
            flags: [hasNext, post.isFavourite, post.isBoosted, post.isBookmarked, post.mayQuote, post.mayBoost])
        if let known = entries.withLock({ $0.value(for: key) }), known.source == source { return known }
        let entry = Entry(source, hasNext: hasNext)
        _ = entries.withLock { $0.set(entry, for: key, bytes: entry.bytes) }
        return entry
    }
}

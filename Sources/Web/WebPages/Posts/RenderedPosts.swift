import HTMLTemplates
import Microblog
import StarlingCollections
import Synchronization
import TupleSpace

/// Keeps the HTML of posts, so that a post is rendered once for all readers who see it alike.
///
/// The caller reads each post with the reader's rights, as it would without this cache. An entry is used only if its whole source
/// is equal, so nothing needs to be removed when a post changes.
final class RenderedPosts: Sendable {
    /// Selects the entry. Readers who see a post differently should not evict each other's HTML.
    private struct Key: Hashable {
        var id: TupleID
        var reader: PostSource.Reader
        var filters: PostFilter.Place?
        var place: PostView.Place
        var flags: Int

        /// Few entries share these, and hashing the others would take longer than comparing them.
        func hash(into hasher: inout Hasher) {
            hasher.combine(id)
            hasher.combine(flags)
        }
    }

    private final class Entry: Sendable {
        let source: PostSource
        let html: HTMLWithGaps
        /// The text is a gap, so that all searches can use one entry.
        let message: HTML
        /// The part of the text that an event's card shows.
        let title: HTML
        /// An estimate, with the source.
        let bytes: Int

        init(_ source: PostSource, hasNext: Bool) {
            typealias Gap = HTMLWithGaps.Gap
            let fields = PostFormFields(
                token: Gap.token.placeholder, back: Gap.back.placeholder, next: hasNext ? Gap.next.placeholder : nil)
            var view = PostView(source, fields)
            message = view.messageHTML
            if !message.isEmpty { view.messageHTML = HTML(text: Gap.message.placeholder) }
            title = view.event?.title ?? ""
            if !title.isEmpty { view.event?.title = HTML(text: Gap.title.placeholder) }
            html = HTMLWithGaps(view.html)
            self.source = source
            // Lists show only the beginning of a long post.
            let posts = [source.status.original.post, source.quoted?.status.original.post]
            let parent = source.surroundings.parent?.text.utf8.count ?? 0
            bytes =
                html.byteCount + message.markup.utf8.count + parent + posts.reduce(0) { $0 + ($1?.renderedBytes ?? 0) }
        }
    }

    private let entries: Mutex<ByteCache<Key, Entry>>

    init(byteLimit: Int) { entries = Mutex(ByteCache(limit: byteLimit)) }

    /// The number of entries, and their estimated size.
    var size: (count: Int, bytes: Int) { entries.withLock { $0.size } }

    /// The same as `PostView(source, fields).html`.
    /// - Parameter highlight: marks words in the post's text.
    func html(of source: PostSource, _ fields: PostFormFields, highlight: SearchHighlight? = nil) -> HTML {
        let entry = entry(for: source, hasNext: fields.next != nil)
        let message = highlight?.marked(entry.message) ?? entry.message
        let bytes = message.markup.utf8.count + fields.token.utf8.count + fields.back.utf8.count
        return entry.html.filled(adding: bytes) { gap in
            switch gap {
            case .token: HTML(text: fields.token)
            case .back: HTML(text: fields.back)
            case .next: HTML(text: fields.next ?? "")
            case .message: message
            case .title: highlight?.marked(entry.title) ?? entry.title
            }
        }
    }

    private func entry(for source: PostSource, hasNext: Bool) -> Entry {
        guard source.isLasting else { return Entry(source, hasNext: hasNext) }
        let key = Key(
            id: source.status.id, reader: source.reader, filters: source.filters, place: source.place,
            flags: source.variant << 1 | (hasNext ? 1 : 0))
        if let known = entries.withLock({ $0.value(for: key) }), known.source == source { return known }
        let entry = Entry(source, hasNext: hasNext)
        _ = entries.withLock { $0.set(entry, for: key, bytes: entry.bytes) }
        return entry
    }
}

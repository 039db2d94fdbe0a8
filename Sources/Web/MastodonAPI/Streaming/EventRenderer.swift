import Microblog
import TupleJSON

/// Turns posts, notifications, conversations and announcements into the events of streams.
struct EventRenderer: Sendable {
    /// Everything on which the text of an event depends: the reader, the addresses and the app.
    struct View: Hashable {
        /// Nil if the reader has no relation to the post. All such readers see the same.
        var reader: Reader?
        var origin: String
        var knowsBlur: Bool
        /// Whether the reader may quote the post.
        var mayQuote: Bool
        /// Nil if the event has no picture whose address names a session.
        var signer: SignedInUser?
        var isForOutsider: Bool

        init(_ client: StreamClient, reader: Reader?, mayQuote: Bool = false, isSigned: Bool = true) {
            self.reader = reader
            origin = client.origin
            knowsBlur = client.knowsBlur
            self.mayQuote = mayQuote
            isForOutsider = client.user == nil
            signer = isSigned ? client.user : nil
        }

        func hash(into hasher: inout Hasher) {
            hasher.combine(reader)
            hasher.combine(signer?.session.digest)
        }
    }

    private let sources: EntitySources

    init(sources: EntitySources) { self.sources = sources }

    func event(_ name: String, of status: Status, in view: View) -> StreamEvent {
        StreamEvent(name, entities(view).status(status.changed { $0.readerState[.mayQuote] = view.mayQuote }))
    }

    func event(_ name: String, in view: View, _ payload: (Entities) -> JSON) -> StreamEvent {
        StreamEvent(name, payload(entities(view)))
    }

    /// Whether the text of a post differs for each session.
    func isSigned(_ status: Status) -> Bool {
        let post = status.original.post
        return post.attachments.contains(where: \.needsReader) || post.quote?.status.map(isSigned) ?? false
            || sources.hasSignedPictures(status.account) || sources.hasSignedPictures(status.original.account)
    }

    private func entities(_ view: View) -> Entities {
        Entities(
            sources: sources, origin: view.origin, reader: view.reader, signer: view.signer, knowsBlur: view.knowsBlur,
            isForOutsider: view.isForOutsider
        )
    }
}

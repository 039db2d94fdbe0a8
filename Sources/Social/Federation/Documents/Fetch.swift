import TupleJSON

/// A document that must be fetched before something can be decided.
package struct Fetch: Hashable, Sendable {
    package enum Kind: Sendable {
        /// An ActivityStreams document. The request for it is signed by the instance actor.
        case document
        /// A WebFinger response (RFC 7033).
        case webFinger
    }

    package var url: String
    package var kind: Kind

    package init(_ kind: Kind, _ url: String) {
        self.kind = kind
        self.url = url
    }
}

package enum FetchResult: Sendable {
    /// - Parameter url: the address after redirects.
    case found(JSON, url: String)
    /// The instance says that the document is gone for ever (410).
    case gone
    /// The URL is that of a page in HTML, which names its document: see `Documents.address(inPage:at:)`.
    case page(document: String)
    /// The instance says that there is no such document (404).
    case notFound
    /// The response is no usable document, or this instance may not have it.
    case missing
    /// The instance is unreachable. A later attempt may succeed.
    case silence
}

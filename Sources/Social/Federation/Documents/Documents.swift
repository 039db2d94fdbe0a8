import TupleJSON
import WebBasics

/// Names and rules that all ActivityStreams documents share (https://www.w3.org/TR/activitystreams-core/). This module
/// implements ActivityPub federation (https://www.w3.org/TR/activitypub/), with WebFinger and HTTP signatures. It does
/// no I/O: `FederationHTTP` makes the requests, and `BlogFederation` stores the results.
package enum Documents {
    /// The media type of our documents.
    package static let mediaType = "application/activity+json"
    /// The same format under its general name. Other instances may ask for either.
    package static let mediaTypes = [mediaType, "application/ld+json"]
    /// The audience of public posts, in all spellings that instances use. We write the first.
    package static let everybody = ["https://www.w3.org/ns/activitystreams#Public", "as:Public", "Public"]

    /// The first member of each document that is not within another one.
    package static let context = JSON.Member(
        "@context",
        [
            "https://www.w3.org/ns/activitystreams", "https://w3id.org/security/v1",
            [
                "Hashtag": "as:Hashtag", "loop": "as:loop", "sensitive": "as:sensitive",
                "manuallyApprovesFollowers": "as:manuallyApprovesFollowers",
                "alsoKnownAs": ["@id": "as:alsoKnownAs", "@type": "@id"],
                "movedTo": ["@id": "as:movedTo", "@type": "@id"], "toot": "http://joinmastodon.org/ns#",
                "discoverable": "toot:discoverable", "indexable": "toot:indexable", "schema": "http://schema.org#",
                "PropertyValue": "schema:PropertyValue", "value": "schema:value", "suspended": "toot:suspended",
                "Emoji": "toot:Emoji", "blurhash": "toot:blurhash", "votersCount": "toot:votersCount",
                "focalPoint": ["@id": "toot:focalPoint", "@container": "@list"], "featured": link("toot:featured"),
                "QuoteRequest": "https://w3id.org/fep/044f#QuoteRequest",
                "QuoteAuthorization": "https://w3id.org/fep/044f#QuoteAuthorization",
                "quote": link("https://w3id.org/fep/044f#quote"),
                "quoteAuthorization": link("https://w3id.org/fep/044f#quoteAuthorization"),
                "quoteUri": "http://fedibird.com/ns#quoteUri",
                "_misskey_quote": "https://misskey-hub.net/ns#_misskey_quote",
                "gts": "https://gotosocial.org/ns#", "ReplyRequest": "gts:ReplyRequest",
                "ReplyAuthorization": "gts:ReplyAuthorization",
                "interactionPolicy": link("gts:interactionPolicy"), "canQuote": link("gts:canQuote"),
                "canReply": link("gts:canReply"),
                "canLike": link("gts:canLike"), "canAnnounce": link("gts:canAnnounce"),
                "automaticApproval": link("gts:automaticApproval"), "interactingObject": link("gts:interactingObject"),
                "interactionTarget": link("gts:interactionTarget"),
                "replyAuthorization": link("gts:replyAuthorization"), "approvedBy": link("gts:approvedBy"),
            ],
        ])

    private static func link(_ term: String) -> JSON { ["@id": .string(term), "@type": "@id"] }

    /// Reads a document that another instance sent.
    /// - Returns: nil if it is not a JSON object, or exceeds the limits for bytes and depth.
    package static func parse(_ bytes: [UInt8]) -> JSON? {
        guard bytes.count <= FederationLimits.documentBytes, let document = try? JSONParser.parse(bytes),
            case .object = document, document.isWithin(FederationLimits.documentDepth)
        else { return nil }
        return document
    }

    /// Whether a request with this `Accept` header wants a document, and not a page.
    package static func isWanted(accept: String) -> Bool {
        accept.split(separator: ",").contains { type in
            mediaTypes.contains(String(type.prefix { $0 != ";" }.filter { $0 != " " }).lowercased())
        }
    }
}

extension JSON {
    package var string: String? { if case .string(let text) = self { text } else { nil } }
    package var elements: [JSON] { if case .array(let elements) = self { elements } else { [] } }
    package var isTrue: Bool { if case .bool(true) = self { true } else { false } }

    /// The id of an object, which may also be written as the id alone.
    package var id: String? { string ?? self["id"]?.string }
    /// The values of a member that may be a list or a single value.
    package var values: [JSON] { if case .array(let elements) = self { elements } else { [self] } }
    /// The ids of a member that may be a list or a single value.
    package var ids: [String] { values.compactMap(\.id) }
    /// The id, if it may be stored and fetched.
    var address: String? {
        id.flatMap { $0.utf8.count <= FederationLimits.addressBytes && RemoteURL.isValid($0) ? $0 : nil }
    }
    /// Milliseconds since 1970.
    var time: UInt64? { string.flatMap(WrittenTime.milliseconds) }
    /// A number that is small enough for sums.
    var count: Int? { integer.map { Int(min(max($0, 0), 1_000_000_000)) } }
    /// A member with text, which may be given by language only, as in `contentMap`; empty if there is none.
    func words(_ name: String) -> String {
        if let text = self[name]?.string, !text.isEmpty { return text }
        guard case .object(let languages)? = self["\(name)Map"] else { return "" }
        return languages.first?.value.string ?? ""
    }

    /// The size of a collection.
    package var total: Int? { self["totalItems"]?.count }

    /// The types of an object. Most have one.
    var types: [String] { self["type"]?.values.compactMap(\.string) ?? [] }

    /// An object without the members that are nil.
    static func members(_ members: KeyValuePairs<String, JSON?>) -> JSON {
        .object(members.compactMap { name, value in value.map { Member(name, $0) } })
    }

    static func list(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }
    /// Nil for an empty text, which is left out of documents.
    static func written(_ text: String) -> JSON? { text.isEmpty ? .none : .string(text) }
    static func time(_ milliseconds: UInt64) -> JSON { .string(Timestamp.precise(milliseconds: milliseconds)) }

    fileprivate func isWithin(_ depth: Int) -> Bool {
        switch self {
        case .array(let elements): depth > 0 && elements.allSatisfy { $0.isWithin(depth - 1) }
        case .object(let members): depth > 0 && members.allSatisfy { $0.value.isWithin(depth - 1) }
        default: true
        }
    }
}

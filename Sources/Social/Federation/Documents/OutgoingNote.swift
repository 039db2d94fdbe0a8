import RichText
import TupleJSON
import TupleSpace

/// A local post, as other instances receive it.
package struct OutgoingNote: Sendable {
    package struct Hashtag: Hashable, Sendable {
        package var word: String
        package var url: String

        package init(_ word: String, url: String) {
            self.word = word
            self.url = url
        }
    }

    package struct Picture: Hashable, Sendable {
        package var url: String
        package var mediaType: String
        package var description: String
        package var width: Int
        package var height: Int
        package var blurhash: String?
        /// Two numbers from -1 to 1, or none.
        package var focus: [Double] = []
        package var kind = MediaKind.image
        package var milliseconds: Int?
        /// The address of a video's still picture.
        package var poster: String?

        package init(url: String, mediaType: String, description: String, width: Int, height: Int) {
            self.url = url
            self.mediaType = mediaType
            self.description = description
            self.width = width
            self.height = height
        }
    }

    package var id: TupleID
    /// The author's user name.
    package var author: String
    /// The address of the post's page.
    package var url: String
    /// Milliseconds since 1970.
    package var published: UInt64
    package var updated: UInt64?
    package var audience: Note.Audience
    /// The text as HTML.
    package var content: String
    /// The content warning, as plain text; empty if there is none.
    package var warning = ""
    package var isSensitive = false
    package var language: String?
    /// The id of the parent post.
    package var inReplyTo: String?
    /// The mentioned actors, and the author of the parent post: other instances notify only actors who are in this
    /// list.
    package var mentions: [Mention] = []
    /// The ids of actors who are addressed, but not mentioned.
    package var copies: [String] = []
    package var hashtags: [Hashtag] = []
    package var pictures: [Picture] = []
    package var emoji: [CustomEmoji] = []
    package var poll: NotePoll?
    /// The ids of the quoted post, and of the approvals by its author and by that of the parent post.
    package var quote: String?
    package var quoteApproval: String?
    package var replyApproval: String?
    package var quoteRule: InteractionRule?
    /// Nil if everybody who can read the post may reply.
    package var replyRule: InteractionRule?
    package var counts: (likes: Int, boosts: Int)?

    package init(
        id: TupleID, author: String, url: String, published: UInt64, audience: Note.Audience, content: String
    ) {
        self.id = id
        self.author = author
        self.url = url
        self.published = published
        self.audience = audience
        self.content = content
    }

    /// The document. It is a part of an activity, or a document of its own if it gets `Documents.context`.
    package func json(at site: SiteAddress) -> JSON { json(at: site, also: []) }

    /// - Parameter people: the ids of people who are addressed, but not mentioned.
    func json(at site: SiteAddress, also people: [String]) -> JSON {
        let tags =
            mentions.map { JSON.members(["type": "Mention", "href": .string($0.id), "name": .string("@\($0.name)")]) }
            + hashtags.map {
                JSON.members(["type": "Hashtag", "href": .string($0.url), "name": .string("#\($0.word)")])
            }
        return .members([
            "id": .string(site.post(id)), "type": .string(poll == nil ? "Note" : "Question"),
            "attributedTo": .string(site.person(author)),
            "url": .string(url), "published": .time(published), "updated": updated.map { .time($0) },
        ])
        .adding(addresses(at: site, also: people))
        .adding(
            .members([
                "inReplyTo": inReplyTo.map { .string($0) }, "summary": .written(summary),
                "sensitive": .bool(isSensitive || !warning.isEmpty), "content": .string(content),
                "contentMap": language.map { .object([JSON.Member($0, .string(content))]) },
                "tag": .array(tags + emoji.map(\.json)),
                "attachment": .array(pictures.map(\.json)),
                "replies": isForAll ? OutgoingCollection.replies(to: id, at: site) : .none,
                "likes": counts.map { ["type": "Collection", "totalItems": .count($0.likes)] },
                "shares": counts.map { ["type": "Collection", "totalItems": .count($0.boosts)] },
            ])
        ).adding(poll?.json ?? [:]).adding(interactions(at: site))
    }

    private var isForAll: Bool { audience == .public || audience == .unlisted }

    /// Mastodon reads a warning as plain text, and GoToSocial as HTML. An invisible word joiner keeps `<rant>` from being a tag.
    private var summary: String {
        warning.contains("<") ? warning.replacing(#/<(?=[A-Za-z/!?])/#, with: NoteWarning.plainBracket) : warning
    }

    private func interactions(at site: SiteAddress) -> JSON {
        let (quote, approval) = (quote.map(JSON.string), replyApproval.map(JSON.string))
        // Older versions of GoToSocial forbid whatever a policy leaves out.
        let open = InteractionRule(automatic: .everybody)
        let policy = quoteRule.map { rule -> JSON in
            // Mastodon forwards no activity with the other rules, because its context lacks them.
            guard let replyRule, replyRule != open else { return ["canQuote": rule.json(by: author, at: site)] }
            return .members([
                "canQuote": rule.json(by: author, at: site),
                "canReply": replyRule.json(by: author, also: mentions.map(\.id), at: site),
                "canLike": open.json(by: author, at: site),
                "canAnnounce": isForAll ? open.json(by: author, at: site) : .none,
            ])
        }
        return .members([
            "quote": quote, "quoteUri": quote, "_misskey_quote": quote,
            "quoteAuthorization": quoteApproval.map(JSON.string),
            "replyAuthorization": approval, "approvedBy": approval, "interactionPolicy": policy,
        ])
    }

    /// The members `to` and `cc`. An activity has the same ones as its note.
    func addresses(at site: SiteAddress, also others: [String]) -> JSON {
        let (everybody, followers) = (Documents.everybody[0], site.followers(of: author))
        var people: [String] = []
        for id in mentions.map(\.id) + copies + others where !people.contains(id) { people.append(id) }
        switch audience {
        case .public: return ["to": .list([everybody]), "cc": .list([followers] + people)]
        case .unlisted: return ["to": .list([followers]), "cc": .list([everybody] + people)]
        case .private: return ["to": .list([followers]), "cc": .list(people)]
        case .direct: return ["to": .list(people), "cc": []]
        }
    }
}

extension CustomEmoji {
    var json: JSON {
        [
            "id": .string("\(url)#emoji"), "type": "Emoji", "name": .string(":\(code):"),
            "icon": ["type": "Image", "url": .string(url)],
        ]
    }
}

extension OutgoingNote.Picture {
    var json: JSON {
        .members([
            "type": .string(kind.isPicture ? "Image" : "Document"), "mediaType": .written(mediaType),
            "url": .string(url), "name": .written(description),
            "blurhash": blurhash.map(JSON.string),
            "focalPoint": focus.isEmpty ? .none : .array(focus.map { .double($0) }),
            "width": width > 0 ? .count(width) : .none, "height": height > 0 ? .count(height) : .none,
            "duration": milliseconds.map { .string("PT\(Double($0) / 1_000)S") },
            "icon": poster.map { ["type": "Image", "url": .string($0)] },
            "loop": kind.traits.loops ? .bool(true) : .none,
        ])
    }
}

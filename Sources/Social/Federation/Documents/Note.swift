import RichText
import TupleJSON
import WebBasics

/// A post of another service, as an ActivityStreams document describes it: https://www.w3.org/TR/activitystreams-vocabulary/#dfn-note
package struct Note: Sendable {
    /// The people who may read a note. The raw values are those of `Visibility` in `BlogModel`.
    package enum Audience: String, Sendable, CaseIterable {
        case `public`, unlisted, `private`, direct
    }

    /// The address of the note, or empty if it has none.
    package var id: String
    /// The address of the note's page; nil if the document does not say.
    package var url: String?
    /// Milliseconds since 1970; nil if the document does not say.
    package var published: UInt64?
    /// When the note was edited last, in milliseconds since 1970; nil: never.
    package var updated: UInt64?
    /// Nil if the document does not say who may read the note. Never guess that.
    package var audience: Audience?
    /// The ids of the people to whom the note is addressed or whom it mentions.
    package var people: [String]
    package var tags: NoteTags
    /// Whether the document has more tags of a kind than `tags` can hold.
    package var hasMoreTags: Bool
    package var content: NoteContent
    /// The content warning as plain text, or empty if there is none.
    package var warning: String
    package var isSensitive: Bool
    package var language: String?
    package var attachments: [Attachment]
    package var poll: NotePoll?
    /// The chosen option, if the note is a vote in the poll to which it replies.
    package var vote: String?
    /// The id of the note that this one replies to.
    package var inReplyTo: String?
    /// The id of the quoted post, and of the document by which its author approves (FEP-044f).
    package var quote: String?
    package var quoteApproval: String?
    /// Nil if the document does not say.
    package var replyRule: InteractionRule?
    package var quoteRule: InteractionRule?
    package var boostRule: InteractionRule?
    package var likes: Int?
    package var boosts: Int?
    /// The address of the author.
    package var author: String

    /// Reads the note in an activity such as `Create`. The activity has the members that the note lacks.
    /// - Returns: nil if the activity has only the address of a note, or none at all.
    package init?(in activity: JSON) {
        guard let object = activity["object"]?.values.first, case .object = object else { return nil }
        id = object["id"]?.string ?? ""
        url = RemotePerson.link(object["url"], type: "text/html")
        published = (object["published"] ?? activity["published"])?.time
        updated = object["updated"]?.time
        let addressed = object["to"] == nil && object["cc"] == nil ? activity : object
        // PeerTube names the channel, too.
        let authors = object["attributedTo"]?.values ?? []
        let sender = activity["actor"]?.id
        author =
            (authors.first { $0.id == sender } ?? authors.first { !$0.types.contains("Group") } ?? authors.first)?.id
            ?? sender ?? id
        guard author.utf8.count <= 1_024 else { return nil }
        audience = Self.audience(addressed, by: author)
        tags = NoteTags(object)
        hasMoreTags = NoteTags.exceedLimit(in: object)
        people = ["to", "cc"].flatMap { addressed[$0]?.ids ?? [] } + tags.mentions.map(\.id)
        isSensitive = object["sensitive"]?.isTrue ?? false
        content = NoteContent(object, page: url ?? id)
        let isLong = content.page != nil
        warning = isLong && !isSensitive ? "" : NoteWarning.text(of: object.words("summary"), isHTML: isLong)
        if case .object(let languages)? = object["contentMap"], languages.count == 1 { language = languages[0].name }
        language = language ?? object["language"]?["identifier"]?.string
        attachments = Attachment.all(in: object)
        poll = NotePoll(object)
        inReplyTo = object["inReplyTo"]?.values.first?.id
        let option = inReplyTo != nil && attachments.isEmpty ? object["name"]?.string : nil
        vote = option != nil && content.isBlank ? option : nil
        quote =
            ["quote", "quoteUri", "quoteUrl", "_misskey_quote"].compactMap { object[$0]?.address }.first
            ?? NoteTags.linkedPost(in: object)
        quoteApproval = object["quoteAuthorization"]?.address
        let policy = object["interactionPolicy"]
        replyRule = InteractionRule(policy?["canReply"]?.unlessEmpty, of: author, besides: people)
        quoteRule = InteractionRule(policy?["canQuote"], of: author)
        boostRule = InteractionRule(
            policy?["canAnnounce"]?.unlessEmpty, of: author, mentioning: tags.mentions.map(\.id))
        likes = object["likes"]?.total
        boosts = object["shares"]?.total
    }

    /// Reads a fetched note. It must come from the host in its id, because many instances redirect to any address that a
    /// stranger puts into a URL.
    package init?(_ result: FetchResult, id: String) {
        guard case .found(let document, let url) = result, document["id"]?.string == id,
            RemoteURL.areOfOneHost(url, id),
            !Self.types.isDisjoint(with: document.types)
        else { return nil }
        self.init(in: .object([JSON.Member("object", document)]))
        guard RemoteURL.areOfOneHost(author, id) else { return nil }
    }

    /// Whether the note has nothing to show.
    var isEmpty: Bool { attachments.isEmpty && poll == nil && quote == nil && content.text().isEmpty }

    /// The note as plain text, followed by the options of a poll and its address, one per line.
    package var message: String {
        let poll = poll.map { $0.options.map { "- \($0)" } + [url ?? id] } ?? []
        return ([content.text(tags).text] + poll).filter { !$0.isEmpty }.joined(separator: "\n")
    }

    private static func audience(_ object: JSON, by author: String) -> Audience? {
        guard object["to"] != nil || object["cc"] != nil else { return nil }
        let (to, cc) = (object["to"]?.ids ?? [], object["cc"]?.ids ?? [])
        if to.contains(where: Documents.everybody.contains) { return .public }
        if cc.contains(where: Documents.everybody.contains) { return .unlisted }
        // A reply may go to somebody else's followers. The author's own followers must not get it then.
        return (to + cc).contains { isFollowers($0, of: author) } ? .private : .direct
    }

    /// The list of followers has the author's name in its address, as in `/users/bea/followers` and `/followers/bea`. An instance with one person
    /// may have both in one folder, as in `/ap/actor` and `/ap/followers`.
    static func isFollowers(_ list: String, of author: String) -> Bool {
        guard list.contains("followers") else { return false }
        let (parts, own) = (list.split(separator: "/"), author.split(separator: "/"))
        return parts.contains("followers")
            && (parts.contains(own.last ?? "") || parts.dropLast().elementsEqual(own.dropLast()))
    }
}

extension JSON {
    /// Nil for `{}`, which GoToSocial defines as no rule.
    fileprivate var unlessEmpty: JSON? {
        if case .object(let members) = self, members.isEmpty { return .none }
        return self
    }
}

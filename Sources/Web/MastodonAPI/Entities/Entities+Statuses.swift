import Federation
import HTMLTemplates
import RichText
import MicroblogHTTP
import Microblog
import TupleJSON
import TupleSpace
import WebBasics

extension Entities {
    func status(_ status: Status) -> JSON { self.status(status, isQuoted: false) }

    func quotedStatus(_ status: Status) -> JSON { self.status(status, isQuoted: true) }

    private func status(_ status: Status, isQuoted: Bool) -> JSON {
        let account = JSON.Member("account", account(status.account))
        if case .post(let post) = status.content, post.isPlain {
            return .object([
                cachedMembers(of: status, status.content, post, by: status.account.name, isWhole: true), account,
            ])
        }
        let (_, author, post) = status.original
        var content = post.withoutSpecialParts
        if status.isBoostForFollowers { (content.audience, content.visibilityForApps) = (.followers(), .private) }
        let written = cachedMembers(of: status, .post(content), content, by: author.name, isWhole: false)
        return JSON.object([written, account]).adding(special(status, isQuoted: isQuoted))
    }

    /// Readers with the same `ReaderState` share one text.
    /// - Parameter box: has `post`.
    private func cachedMembers(
        of status: Status, _ box: Status.Content, _ post: PostContent, by author: AccountName, isWhole: Bool
    ) -> JSON.Member {
        let source = EntityCache.PostSource(
            id: status.id, post: status.originalID, author: author, content: box, isWhole: isWhole)
        let variant = post.readerState.bits << 1 | (isWhole ? 1 : 0)
        let text = sources.cache.posts.text(about: status.id, at: hashedOrigin, in: variant, of: source) {
            Self.members(of: [
                common(post, source), Self.interactionPolicy(post.details), marks(post), isWhole ? Self.plain : .null,
            ])
        }
        return .init(written: text)
    }

    /// The members of several objects as one text. Joining the objects first would copy each member.
    private static func members(of objects: [JSON]) -> [UInt8] {
        var text: [UInt8] = []
        text.reserveCapacity(2_048)
        for case .object(let members) in objects where !members.isEmpty {
            let start = text.count
            JSON.object(members).write(into: &text)
            // A comma replaces the braces.
            text[start] = UInt8(ascii: ",")
            text.removeLast()
        }
        return Array(text.dropFirst())
    }

    /// The part of a post's entity that is the same for everybody who can read the post.
    ///
    /// It has no `scheduled_at`, because some clients fail if a post has one.
    private func common(_ post: PostContent, _ status: EntityCache.PostSource) -> JSON {
        let body = post.body
        let details = post.details
        let html = AppLines(post: post).content(body, of: status.post, isReply: post.parent != nil, origin: origin)
        let members: JSON = [
            "id": .string(status.id.description),
            "created_at": .string(time(status.id, of: status.post, written: post.written)),
            "edited_at": .text(post.edited.map(time)),
            "sensitive": .bool(details.isSensitive || !details.warning.isEmpty),
            "spoiler_text": .string(details.warning),
            "local_only": .bool(post.audience.isMembersOnly), "visibility": .string(post.visibilityForApps.rawValue),
            // Other instances do not name a language for each post, and a wrong one would hide the button that
            // translates it.
            "language": .text(
                details.language ?? PostDetails.language(of: post.ownText)
                    ?? (post.remote == nil ? PostLanguages.fallback : nil)),
            "uri": .string(post.remote?.uri ?? origin + PagePath.id(ofPost: status.post)),
            "url": .string(post.remote?.page ?? origin + PagePath.post(status.post, by: status.author)),
            "replies_count": .count(post.replies), "reblogs_count": .count(post.boosts),
            "favourites_count": .count(post.favourites), "quotes_count": .count(post.quotes),
            "content": .string(html.markup),
            "application": post.remote == nil
                ? ["name": .string(details.application ?? "Starling"), "website": nil] : .null,
            "mentions": .array(
                post.mentioned.map {
                    [
                        "id": .string($0.id.description), "username": .string($0.shortName), "acct": .name($0.handle),
                        "url": .string(self.url($0)),
                    ]
                }),
            "tags": .array(
                post.hashtags(in: body).map { ["name": .string($0), "url": .string(tagURL($0))] }),
            // A quoted post takes the place of the preview.
            "card": post.quote == nil ? post.card.map(card) ?? .null : .null, "emojis": emoji(post.emoji),
            // Mastodon does not have these two: the post's topic, and the text in its tuple.
            "topic": .string(post.topic.text), "message": .string(post.message),
        ]
        guard let group = post.group else { return members }
        return members.adding([
            "group": [
                "id": .string(group.id.text), "title": .string(group.title), "open": .bool(group.isOpen),
                "url": .string(origin + PagePath.group(group.id)),
            ]
        ])
    }

    /// The limits on replies and boosts, as GoToSocial describes them.
    private static func interactionPolicy(_ details: PostDetails) -> JSON {
        guard details.replyPolicy != .everybody || details.boostRule != nil else { return [:] }
        func names(_ group: QuotePolicy) -> [JSON] { group == .nobody ? [] : [.string(group.rawValue)] }
        func json(_ rule: InteractionRule, allowsMentioned: Bool) -> JSON {
            let mentioned: [JSON] = allowsMentioned ? ["mentioned"] : []
            let automatic: [JSON] = [.string("author")] + names(rule.automatic) + mentioned
            return ["automatic_approval": .array(automatic), "manual_approval": .array(names(rule.manual))]
        }
        let rules = [
            details.replyRule.map { JSON.Member("can_reply", json($0, allowsMentioned: true)) },
            details.boostRule.map { JSON.Member("can_reblog", json($0, allowsMentioned: $0.allowsMentioned)) },
        ]
        return ["interaction_policy": .object(rules.compactMap { $0 })]
    }

    /// The part that depends on what the reader did, and on what they may see.
    private func marks(_ post: PostContent) -> JSON {
        let reader = post.readerState
        // If the parent is gone or hidden from the reader, its id stays secret.
        let parent = reader[.isParentGone] ? nil : post.parent
        return [
            "in_reply_to_id": .text(parent?.post.description),
            "in_reply_to_account_id": .text(parent?.addressee.description), "quote_approval": quoteApproval(post),
            "favourited": .bool(reader[.isFavourite]), "reblogged": .bool(reader[.isBoosted]),
            "muted": .bool(reader[.isMuted]), "bookmarked": .bool(reader[.isBookmarked]),
            "pinned": .bool(reader[.isPinned]),
        ]
    }

    /// The members of `special` for posts that have none of these: see `PostContent.isPlain`.
    private static let plain = JSON.object([
        .init(
            written: members(of: [["media_attachments": [], "poll": nil, "reblog": nil, "quote": nil, "filtered": []]]))
    ])

    /// The part that depends on the time, because polls end, and on the reader in many ways.
    private func special(_ status: Status, isQuoted: Bool) -> JSON {
        let (id, author, post) = status.original
        // Boosts have the quote in their `reblog`.
        let (reblog, quote): (JSON, JSON) =
            switch status.content {
            case .post: (.null, self.quote(post.quote, isShallow: isQuoted))
            case .boost(let boosted): (self.status(boosted), .null)
            }
        return [
            "media_attachments": .array(
                post.remote == nil
                    ? FurtherPictures.shown(of: post.details).map { image($0, of: author) }
                    : post.attachments.map(picture)),
            "poll": post.results.map { poll($0, of: id, by: author, post.details, emoji: post.emoji) } ?? .null,
            "reblog": reblog,
            "quote": quote, "filtered": filtered(post.filters),
        ]
    }

    /// The time of a post, or of a boost or edit of it.
    /// - Parameters:
    ///   - id: the id of the post, the boost or the edit.
    ///   - written: see `PostContent.written`.
    private func time(_ id: TupleID, of post: TupleID, written: WallTime?) -> String {
        id == post ? written.map(Timestamp.precise) ?? time(id) : time(id)
    }

    /// An earlier version of a post.
    /// - Parameter written: see `PostContent.written`.
    func version(
        _ message: String, _ details: PostDetails, of post: TupleID, since: TupleID, written: WallTime?,
        by author: Account
    ) -> JSON {
        let poll: JSON? = details.question.map { question in
            [
                "options": .array(Self.options(of: question, details).map { ["title": .string($0)] }),
                // Mastodon sends only the options, but Tusky needs the members of a complete poll.
                "id": .string(post.description), "expired": .bool(question.end <= sources.clock.now),
                "multiple": .bool(question.isMultiple), "votes_count": 0,
            ]
        }
        let words = details.ownText(of: message)
        let further = author.remote == nil ? FurtherPictures(of: details) : nil
        let files: HTML =
            ([further?.html(of: post, origin: origin) ?? ""] + FileLink.all(in: details, origin: origin).map(\.html))
            .joined()
        let pictures = details.attachmentsWithoutPDFs.dropLast(further?.ids.count ?? 0)
        let renderer = TextHTML(origin: origin, people: sources.accounts.people(mentionedIn: message))
        return [
            "content": .string(
                renderer.html(of: details.body(of: words)).markup
                    + EventText.paragraph(of: details, renderer).markup + files.markup),
            "spoiler_text": .string(details.warning), "sensitive": .bool(details.isSensitive),
            "created_at": .string(time(since, of: post, written: written)), "account": account(author),
            "poll": poll ?? .null,
            "media_attachments": .array(pictures.map { image($0, of: author, in: post) }),
            "emojis": [],
        ]
    }

    func tagURL(_ name: String) -> String { origin + (PagePath.topic(name) ?? PagePath.id(ofTopic: name)) }

    func tag(_ topic: TopicSummary, isFollowed: Bool? = nil) -> JSON {
        let today = sources.clock.now.dayNumber
        let days = sources.timelines.history(ofHashtag: topic.name, for: reader).enumerated().map {
            age, day -> JSON in
            [
                "day": .string(String((today - UInt64(age)) * 86_400)), "uses": .string(String(day.uses)),
                "accounts": .string(String(day.people)),
            ]
        }
        let tag: JSON = [
            "id": .string(topic.name.lowercased()), "name": .string(topic.name), "url": .string(tagURL(topic.name)),
            "history": .array(days),
        ]
        guard let isFollowed else { return tag }
        let isFeatured = reader.flatMap { sources.accounts.featured(topic.name, by: $0.name) } != nil
        return tag.adding(["following": .bool(isFollowed), "featuring": .bool(isFeatured)])
    }
}

extension PostContent {
    /// The content without the sources of `special`, which differ too often for a cache.
    fileprivate var withoutSpecialParts: PostContent {
        var content = self
        (content.results, content.attachments, content.filters) = (nil, [], [])
        // The address of the quoted post is for everybody who can read that post.
        content.quote = quote.flatMap { $0.isReadable ? Quote(.accepted, $0.post, by: $0.author) : nil }
        return content
    }

    /// Whether this is a post without pictures, a poll, a quote and filters that match it.
    fileprivate var isPlain: Bool {
        details.attachments.isEmpty && results == nil && quote == nil && filters.isEmpty
    }
}

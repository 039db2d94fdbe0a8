import Federation
import HTMLTemplates
import RichText
import MicroblogHTTP
import Microblog
import Synchronization
import TupleJSON
import TupleSpace
import WebBasics

extension Entities {
    func status(_ status: Status) -> JSON { self.status(status, isQuoted: false) }

    func quotedStatus(_ status: Status) -> JSON { self.status(status, isQuoted: true) }

    private func status(_ status: Status, isQuoted: Bool) -> JSON {
        let account = JSON.Member("account", account(status.account))
        if let written = members(ofPlain: status) { return .object([.init(written: written), account]) }
        let (id, author, post) = status.original
        var content = post.common
        if status.isBoostForFollowers { content.visibility = .private }
        let source = EntityCache.PostSource(
            id: status.id, post: id, author: author.name, content: .post(content), isAnswer: post.parent != nil)
        let written = sources.cache.posts.text(about: status.id, at: hashedOrigin, of: source) {
            Self.members(of: [common(content, source), Self.interactionPolicy(post.details)])
        }
        return JSON.object([.init(written: written), account])
            .adding(marks(.init(post))).adding(special(status, isQuoted: isQuoted))
    }

    /// All members but the account; nil for a boost, and for a post that is not `isPlain`.
    private func members(ofPlain status: Status) -> [UInt8]? {
        guard case .post(let post) = status.content, post.isPlain else { return nil }
        let source = EntityCache.PostSource(
            id: status.id, post: status.id, author: status.account.name, content: status.content,
            isAnswer: post.parent != nil, isWhole: true)
        return sources.cache.posts.text(about: status.id, at: hashedOrigin, in: post.variant, of: source) {
            Self.members(of: [
                common(post.common, source), Self.interactionPolicy(post.details), writtenMarks(.init(post)),
                Self.plain,
            ])
        }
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
        let html = AppLines(post: post).content(body, of: status.post, isReply: status.isAnswer, origin: origin)
        let members: JSON = [
            "id": .string(status.id.description),
            "created_at": .string(time(status.id, of: status.post, written: post.written)),
            "edited_at": .text(post.edited.map(time)),
            "sensitive": .bool(details.isSensitive || !details.warning.isEmpty),
            "spoiler_text": .string(details.warning),
            "local_only": .bool(details.isMembersOnly), "visibility": .string(post.visibilityForApps.rawValue),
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
    private func marks(_ view: EntityCache.PostView) -> JSON {
        [
            "in_reply_to_id": .text(view.parent?.description),
            "in_reply_to_account_id": .text(view.parentAuthor?.description), "quote_approval": quoteApproval(view),
            "favourited": .bool(view.isFavourite), "reblogged": .bool(view.isBoosted), "muted": .bool(view.isMuted),
            "bookmarked": .bool(view.isBookmarked), "pinned": .bool(view.isPinned),
        ]
    }

    /// Posts without a parent have few different views, so each is written only once.
    private func writtenMarks(_ view: EntityCache.PostView) -> JSON {
        guard view.parent == nil, view.parentAuthor == nil else { return marks(view) }
        return sources.cache.marks.withLock { known in
            if let written = known[view] { return written }
            let written = JSON.object([.init(written: marks(view).writtenMembers)])
            known[view] = written
            return written
        }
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
                    ? post.details.attachmentsWithoutPDFs.map { image($0, of: author) } : post.attachments.map(picture)),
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
        let files: HTML = FileLink.all(in: details, origin: origin).map(\.html).joined()
        let renderer = TextHTML(origin: origin, people: sources.accounts.people(mentionedIn: message))
        return [
            "content": .string(
                renderer.html(of: details.body(of: words)).markup
                    + EventText.paragraph(of: details, renderer).markup + files.markup),
            "spoiler_text": .string(details.warning), "sensitive": .bool(details.isSensitive),
            "created_at": .string(time(since, of: post, written: written)), "account": account(author),
            "poll": poll ?? .null,
            "media_attachments": .array(details.attachmentsWithoutPDFs.map { image($0, of: author, in: post) }),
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
    /// Tells apart the usual ways in which readers see a plain post, so that they do not evict each other's text. It is never 0.
    fileprivate var variant: UInt8 {
        [isFavourite, isBoosted, isBookmarked, isMuted, mayQuote, mayReply, isParentGone].reduce(1) {
            $0 << 1 | ($1 ? 1 : 0)
        }
    }

    /// Whether this is a post without pictures, a poll, a quote and filters that match it.
    fileprivate var isPlain: Bool {
        details.attachments.isEmpty && results == nil && quote == nil && filters.isEmpty
    }
}

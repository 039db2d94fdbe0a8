import BlogModel
import BlogText
import Federation
import RichText
import TupleSpace

/// Fits the content of a note into a post's tuple.
extension Post {
    mutating func setContent(of note: Note, _ tags: NoteTags, now: WallTime) {
        let files = note.attachments.compactMap { AttachedPicture($0) }
        var details = PostDetails(note, now: now)
        details.attachments = Array(files.prefix(FederationLimits.attachments))
        let body = Self.body(of: note, tags)
        var content = RemoteContent()
        content.tags = tags
        content.tags.hashtags = Self.hashtags(tags.hashtags, asWritten: body.hashtags)
        content.sentHashtags = tags.hashtags.filter { !content.tags.hashtags.contains($0) }
        content.quote = note.quote
        content.quoteApproval = note.quoteApproval
        content.link = note.content.link ?? (note.quote == nil ? Self.firstLink(in: body) : nil)
        let isPartial =
            note.hasMoreTags || files.count > details.attachments.count || details.poll == nil && note.poll != nil
        // The text is cut first. A link then leads to the whole post.
        for bytes in [60_000, 45_000, 30_000, 15_000, 5_000, 2_000, 500, 200] {
            var shown = body.shortened(toBytes: bytes)
            if isPartial || shown != body { shown.append(paragraph: FormattedText(note.url ?? note.id, as: .link)) }
            for index in details.attachments.indices where bytes < 15_000 {
                details.attachments[index].description = RemoteText.cut(
                    details.attachments[index].description, toBytes: bytes)
            }
            if bytes <= 500 {
                content.tags.emoji = []
                content.sentHashtags = []
                content.tags.mentions = tags.mentions.filter { !$0.name.contains("@") }
            }
            content.spans = bytes > 200 ? shown.spans : shown.spans.suffix(1)
            message =
                shown.isEmpty && details.poll == nil ? PostRules.wordlessMessage : shown.text + details.questionLines
            // A plain post needs no further byte.
            details.remote = content == RemoteContent() && FormattedText(plain: message).spans.isEmpty ? nil : content
            self.details = details
            if Value.list(fields).encodedByteCount <= FederationLimits.postBytes { return }
        }
    }

    /// Puts the words of the text in place of listed names that were folded, such as München for munchen.
    private static func hashtags(_ listed: [String], asWritten written: [String]) -> [String] {
        var keys = Set(listed.map(Spelling.key))
        let unlisted = written.filter { keys.insert(Spelling.key($0)).inserted }
        guard !unlisted.isEmpty else { return listed }
        let shown = Set(written.map(Spelling.key))
        let others = listed.filter { !shown.contains(Spelling.key($0)) }
        // If more names are left than words, some of them are hashtags that the text does not show.
        let kept = others.count > unlisted.count ? listed : listed.filter { !others.contains($0) }
        return Array((kept + unlisted).prefix(FederationLimits.tags))
    }

    /// Some services leave addresses, mentions and hashtags without a link.
    private static func body(of note: Note, _ tags: NoteTags) -> FormattedText {
        var body = note.content.text(tags)
        let hashtags = Set(tags.hashtags.map(Spelling.loose))
        for var span in FormattedText(plain: body.text).spans.prefix(100) {
            let word = String(body[span.range].dropFirst())
            if span.kind == .mention {
                span.target = tags.mentions.first { $0.name.lowercased() == word.lowercased() }?.id ?? ""
            }
            if span.kind == .link || !span.target.isEmpty
                || span.kind == .hashtag && hashtags.contains(Spelling.loose(word))
            {
                body.add(reference: span)
            }
        }
        // Misskey ends the text with the address of the quoted post's page.
        let endsWithLink = body.links.last.map { body.text.hasSuffix("RE: \($0)") } ?? false
        if let quote = note.quote, !body.spans.contains(where: { $0.kind == .quoteLink }), !body.links.contains(quote),
            !endsWithLink
        {
            body.append(paragraph: .quoteLink(to: quote))
        }
        return body
    }

    /// The first link that does not lead to a person or hashtag.
    private static func firstLink(in body: FormattedText) -> String? {
        body.spans.first {
            $0.kind == .link && !["@", "#"].contains(body[$0.range].first)
                && PreviewedLink(body.address(of: $0)[...]) != nil
        }.map(body.address)
    }
}

extension PostDetails {
    fileprivate init(_ note: Note, now: WallTime) {
        self.init()
        warning = RemoteText.cut(PostRules.plain(title: note.warning), toBytes: 2_000)
        isSensitive = note.isSensitive
        // The post is stored without an invalid language code.
        if let code = note.language, (try? Self.check(language: code)) != nil { language = code }
        question = note.poll.flatMap { Poll($0, now: now) }.map { .poll($0) }

        if question == nil { remoteEvent = note.content.event.map { EventPlan(remote: $0) } }
        replyRule = note.replyRule?.automatic == .everybody ? nil : note.replyRule
        quoteRule = note.quoteRule
        boostRule = note.limitOnBoosts
    }

    /// Takes over a note's rules for quotes and boosts. The rule for replies stays, because a stricter one would hide replies.
    mutating func updateRules(from old: PostDetails, by note: Note, now: WallTime) {
        replyRule = old.replyRule
        quoteRule = note.quoteRule
        boostRule = note.limitOnBoosts
        quoteRuleSince = old.quoteRule == nil && quoteRule != nil ? now : old.quoteRuleSince
    }
}

extension Note {
    /// Nil if the visibility alone decides who may boost the note.
    fileprivate var limitOnBoosts: InteractionRule? { isForAll && boostRule?.automatic != .everybody ? boostRule : nil }
}

extension RemoteOrigin {
    /// Takes over the numbers in a note.
    mutating func count(_ note: Note, at now: WallTime) {
        let reactions = (note.likes ?? likes, note.boosts ?? boosts)
        if reactions != (likes, boosts) { reacted = now }
        (likes, boosts) = reactions
        let new = note.poll.map { [$0.voters] + $0.votes.prefix(FederationLimits.pollOptions) } ?? []
        if new != totals { (totals, counted) = (new, new.isEmpty ? nil : now) }
    }
}

extension NoteTags {
    /// The tags in which local users have their user names. Some instances address people without mentioning them, and these are added.
    func localized(at site: SiteAddress?, addressing people: [AccountName]) -> NoteTags {
        guard let site else { return self }
        var tags = self
        for (index, mention) in mentions.enumerated() {
            if case .person(let name)? = site.target(of: mention.id) { tags.mentions[index].name = name }
        }
        for name in people.prefix(FederationLimits.tags) where !tags.mentions.contains(where: { $0.name == name.text })
        {
            tags.mentions.append(Mention(id: site.person(name.text), name: name.text))
        }
        return tags
    }
}

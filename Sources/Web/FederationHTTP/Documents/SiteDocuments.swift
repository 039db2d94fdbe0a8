import HTMLTemplates
import RichText
import Federation
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// Describes local users and posts for other instances. Documents that are served and those that are delivered are both
/// made here, so they cannot differ.
struct SiteDocuments: Sendable {
    let microblog: Microblog
    let site: SiteAddress

    private var federation: FederationService { microblog.federation }
    private var origin: String { site.description }

    // MARK: - People

    /// The instance actor.
    func actor() async throws -> OutgoingPerson { OutgoingPerson(name: nil, key: try await publicKey()) }

    func person(_ account: Account) async throws -> OutgoingPerson {
        var person = OutgoingPerson(name: account.name.text, key: try await publicKey())
        var account = account
        if federation.exposure(of: account.name) != .profile { account.profile = Profile() }
        let (profile, preferences) = (account.shownProfile, microblog.accounts.preferences(of: account.name))
        let texts = [profile.note] + profile.fields.map(\.value)
        let people = texts.flatMap(microblog.accounts.people(mentionedIn:))
        person.displayName = account.displayName ?? ""
        person.note = TextHTML(origin: origin, people: people).html(of: account.bio).markup
        person.emoji = absolute(microblog.pictures.emoji(of: account))
        person.properties = profile.fields.map { field in
            let value = TextHTML(origin: origin, people: people).line(FormattedText(plain: field.value))
            return RemotePerson.Property(name: field.name, value: value.markup)
        }
        person.url = origin + (PagePath.person(account.name) ?? PagePath.id(ofPerson: account.name))
        let descriptions = microblog.pictures.descriptions(ofProfile: account)
        person.header = try await picture(profile.header, descriptions.header)
        person.avatar = try await picture(profile.avatar, descriptions.avatar) ?? drawnAvatar(of: account.name)
        person.published = microblog.clock.time(of: account.id).milliseconds
        person.isBot = profile.isBot
        person.isDiscoverable = preferences.isDiscoverable
        person.isIndexable = preferences.isIndexable
        person.approvesFollowers = preferences.approvesFollowers || microblog.access.current != .open
        person.isSuspended = account.standing == .suspended
        person.aliases = federation.aliases(of: account.name.text)
        person.successor = federation.successorID(of: account.name)
        return person
    }

    private func publicKey() async throws -> String { try await signingKey().publicKey }

    /// - Throws: 503 before a server has made the key.
    private func signingKey() async throws -> SigningKey {
        guard let key = try await federation.signingKey() else { throw APIError.busy("this site has no key yet") }
        return key
    }

    private func picture(_ id: TupleID?, _ description: String) async throws -> OutgoingNote.Picture? {
        guard let id, let record = try await microblog.pictures.image(id) else { return nil }
        return .init(
            url: "\(origin)/media/\(id)", mediaType: record.type, description: description, width: record.width,
            height: record.height)
    }

    private func drawnAvatar(of name: AccountName) -> OutgoingNote.Picture {
        .init(
            url: "\(origin)/avatars/\(PercentCoding.encode(name.text)).png", mediaType: "image/png", description: "",
            width: 240, height: 240)
    }

    // MARK: - Posts

    func note(_ status: Status) async throws -> OutgoingNote {
        let (id, author, post) = status.original
        let url = origin + PagePath.post(id, by: author.name)
        let quotedPage = try await microblog.outbox.remotePage(ofQuoted: post.quote)
        let body = post.body
        var html = TextHTML.content(of: post, body, isReply: post.parent != nil, quotedPage: quotedPage, origin: origin)
        html += fileLinks(of: post)
        var note = OutgoingNote(
            id: id, author: author.name.text, url: url, published: microblog.clock.time(of: id).milliseconds,
            audience: Note.Audience(rawValue: post.visibility.rawValue) ?? .direct, content: html.markup)
        // Earlier releases kept such posts from remote followers. A mentioned user's instance would show them to its followers.
        if note.audience == .private, !microblog.outbox.reachesRemoteFollowers(id) { note.audience = .direct }
        let changes = [post.edited.map { microblog.clock.time(of: $0) }, post.details.event?.corrected]
        note.updated = changes.compactMap { $0?.milliseconds }.max()
        note.warning = post.details.warning
        note.isSensitive = post.details.isSensitive
        note.language = post.details.language ?? PostDetails.language(of: post.ownText)
        var people = post.mentioned
        if let parent = post.parent, !post.readerState[.isParentGone] {
            note.inReplyTo = try await microblog.outbox.uri(of: parent.post, at: site)
            // Other instances notify only the people who are mentioned. A post that is not public mentions its audience, and nobody else.
            if !post.visibility.isClosed { people.append(parent.account) }
        }
        if quotedPage != nil, let quoted = post.quote.flatMap({ microblog.accounts.account(named: $0.author) }) {
            // An instance that does not know quotes notifies only of mentions.
            if post.details.needsQuoteApproval, !post.visibility.isClosed {
                note.copies = [quoted.remoteID].compactMap { $0 }
            } else {
                people.append(quoted)
            }
        }
        note.mentions = mentions(of: people.filter { $0.name != author.name })
        note.hashtags = post.hashtags(in: body).map { word in
            .init(word, url: origin + (PagePath.topic(word) ?? PagePath.id(ofTopic: word)))
        }
        for image in post.details.attachmentsWithoutPDFs {
            note.pictures.append(try await picture(image, of: author.name))
        }
        (note.emoji, note.poll, note.counts) = (
            absolute(post.emoji), post.details.poll == nil ? nil : post.results.map(poll),
            (post.favourites, post.boosts)
        )
        // A policy names the public, which a closed post must never do. The inbox still checks its replies.
        if !post.visibility.isClosed {
            note.quoteRule = post.quotePolicy.rule
            note.replyRule = post.details.replyPolicy.rule
        }
        try await microblog.outbox.addApprovals(to: &note, at: site)
        return note
    }

    /// PDFs are links, so that other instances keep no copy.
    private func fileLinks(of post: PostContent) -> HTML {
        let links = FileLink.all(in: post.details, origin: origin).map(\.html)
        guard !links.isEmpty, post.visibility.isClosed else { return links.joined() }
        let notice = FileLink.noticeForRemoteReaders(EventText.language(of: post.details))
        return "\(links.joined())<p>\(notice)</p>"
    }

    private func picture(_ image: AttachedPicture, of author: AccountName) async throws -> OutgoingNote.Picture {
        let shown = microblog.pictures.sent(image, of: author)
        var picture = OutgoingNote.Picture(
            url: origin + shown.address, mediaType: try await microblog.pictures.image(image.id)?.type ?? "",
            description: shown.image.description, width: shown.image.width, height: shown.image.height)
        picture.blurhash = shown.blurhash
        picture.focus = shown.focus.map { [$0.x, $0.y] } ?? []
        picture.kind = shown.kind
        picture.milliseconds = shown.milliseconds
        if !shown.kind.isPicture { picture.poster = shown.small.map { origin + $0.address } }
        return picture
    }

    private func poll(_ results: QuestionResults) -> NotePoll {
        let (poll, now) = (results.question, microblog.clock.now)
        return NotePoll(
            options: poll.options, votes: results.votes(at: now) ?? poll.options.map { _ in 0 }, voters: results.voters,
            isMultiple: poll.isMultiple, end: poll.end.milliseconds, isClosed: results.isOver(at: now))
    }

    private func absolute(_ emoji: [CustomEmoji]) -> [CustomEmoji] {
        emoji.map { CustomEmoji($0.code, url: origin + $0.url) }
    }

    private func mentions(of people: [Account]) -> [Mention] {
        // Somebody may be mentioned in a reply to them.
        var ids: Set<String> = []
        return people.map { account in
            account.remote.map { .init(id: $0.id, name: $0.handle) }
                ?? .init(id: site.person(account.name.text), name: "\(account.name)@\(site.accountDomain)")
        }.filter { ids.insert($0.id).inserted }
    }

    // MARK: - Activities

    /// - Returns: nil if there is nothing to send any more.
    func bytes(of entry: OutboxEntry) async throws -> [UInt8]? {
        guard let activity = try await activity(for: entry), try await federation.introduceSender(of: entry) else {
            return nil
        }
        return activity.bytes(at: site, signedWith: try await signingKey())
    }

    /// - Returns: nil if there is nothing to send any more. For example, the post was deleted, or its author closed it.
    func activity(for entry: OutboxEntry) async throws -> OutgoingActivity? {
        switch entry.action {
        case .post, .edit, .refresh, .requestQuote:
            // Programs may write outbox entries about the posts of other users.
            guard let status = try await microblog.outbox.publicPost(entry.object, isSent: true),
                status.original.account.name.text == entry.person
            else { return nil }
            let note = try await note(status)
            guard entry.action == .requestQuote else { return OutgoingActivity(entry, .note(note)) }
            guard let quote = status.original.post.quote, quote.post == entry.post, note.quote != nil else {
                return nil
            }
            return activity(entry, .note(note), to: federation.person(quote.author)?.id)
        case .deleting: return nil
        case .forward: return try await microblog.outbox.isStillForwarded(entry) ? OutgoingActivity(entry, .none) : nil
        case .delete:
            let gone = OutgoingNote(
                id: entry.object, author: entry.person, url: "", published: 0, audience: .public, content: "")
            return OutgoingActivity(entry, .note(gone))
        case .boost, .like, .undoBoost, .undoLike, .vote: return try await mark(entry)
        case .follow, .undoFollow, .block, .undoBlock, .accept, .reject, .acceptQuote, .rejectQuote, .acceptReply,
            .rejectReply:
            guard let name = entry.to.first, let person = federation.person(AccountName(name)) else { return nil }
            var entry = entry
            entry.object = federation.sentID(of: entry.object)
            return activity(entry, .id(person.id), to: person.id)
        case .profile:
            guard let account = microblog.accounts.account(named: AccountName(entry.person)), !account.isStranger else {
                return nil
            }
            return OutgoingActivity(entry, .person(try await person(account)))
        case .deleteAccount, .pin, .unpin, .revokeQuote: return OutgoingActivity(entry, .none)
        case .move:
            let successor = federation.successorID(of: AccountName(entry.person))
            return successor.map { OutgoingActivity(entry, .id($0)) }
        case .report:
            guard let report = try await microblog.moderation.forwardedReport(entry.object) else { return nil }
            return OutgoingActivity(entry, .report([report.person] + report.posts, comment: report.comment))
        }
    }

    /// A like, boost or vote, or its undoing.
    private func mark(_ entry: OutboxEntry) async throws -> OutgoingActivity? {
        let uri = try await microblog.outbox.uri(of: entry.post, at: site) ?? site.post(entry.post)
        guard let post = federation.post(uri: uri) else {
            // The post is gone, but other instances still show the boost. They know it by its own id.
            return [.undoBoost, .undoLike].contains(entry.action) ? OutgoingActivity(entry, .id(uri)) : nil
        }
        let author = AccountName(post.author)
        // A like goes only to the post's author, who knows the post already.
        let isHidden = entry.action == .undoBoost && microblog.accounts.account(named: author)?.standing == .suspended
        guard post.isForAll || isHidden || author.isRemote && [.like, .undoLike, .vote].contains(entry.action) else {
            return nil
        }
        let id = author.isRemote ? federation.person(author)?.id : site.person(post.author)
        var mark = activity(entry, .id(uri), to: id)
        if entry.action == .boost { mark.approval = microblog.outbox.approval(ofBoost: entry.object, of: post) }
        return mark
    }

    private func activity(
        _ entry: OutboxEntry, _ object: OutgoingActivity.Object, to person: String?
    ) -> OutgoingActivity {
        var activity = OutgoingActivity(entry, object)
        activity.people = [person].compactMap { $0 }
        return activity
    }
}

import Localization
import RecordCoding
import TupleSpace

/// The record of a refused post or edit: `("refused post", author, rule, value, excerpt)` in `BlogSpaces.settings`.
package struct RefusedPost: Sendable {
    package enum Reason: Error, Equatable, Sendable {
        case word(String)
        case link(String)
        /// The post mentions more people than this limit.
        case mentions(Int)

        package var phrase: Phrase {
            switch self {
            case .word(let word): Phrase("This site does not allow “\(word)” in posts.")
            case .link(let link): Phrase("This site does not allow links to \(link).")
            case .mentions(let limit): Phrase("The post mentions too many people. This site’s limit is \(limit).")
            }
        }

        /// The message for a local author.
        var refusal: Phrase { Phrase("\(phrase) Change the post, or ask an admin.") }

        var stored: (name: String, detail: Value) {
            switch self {
            case .word(let word): ("word", .string(word))
            case .link(let link): ("link", .string(link))
            case .mentions(let limit): ("mentions", .int(Int64(limit)))
            }
        }
    }

    package var id: TupleID
    package var author: AccountName
    package var reason: Reason
    /// The beginning of the text; empty for a private post.
    package var excerpt: String

    enum Column: Int, CaseIterable { case author, reason, detail, excerpt }
    static let layout = RecordLayout<Column>(
        "refused post", in: BlogSpaces.settings,
        limits: .servers(.large, .atMost(BlogLimits.refusedPosts, per: "site")),
        onAccountDeletion: .remove(whereNamedIn: [.author]),
        afterRestore: .fromBackup)

    static func template(by author: AccountName? = nil) -> Template {
        layout.template([.author: author.map { .name($0) }])
    }

    init?(_ stored: StoredTuple) {
        guard let row = Self.layout.row(stored.tuple.fields), let author = row[.author].name, let excerpt = row[.excerpt].text else { return nil }
        id = stored.id
        self.author = author
        self.excerpt = excerpt
        switch row[.reason].text {
        case "word": reason = .word(row[.detail].text ?? "")
        case "link": reason = .link(row[.detail].text ?? "")
        default: reason = .mentions(row[.detail].int ?? 0)
        }
    }
}

extension Post {
    /// The beginning of the text, for moderators.
    var spamExcerpt: String { RemoteText.cut(SpamFilter.singleSpaced(String(message.prefix(1_000))), toBytes: 400) }
}

extension BlogDatabase {
    /// - Throws: `invalid` with the rule that a local post breaks.
    func checkForSpam(_ post: Post, _ details: PostDetails) async throws(BlogError) {
        guard let reason = index.read({ $0.settings.spam })?.reason(toRefuse: post, details) else { return }
        await record(post, refusedFor: reason)
        throw BlogError(.invalid, reason.refusal)
    }

    /// Authors whom a local user follows may mention many people, as replies in long threads do.
    func checkForSpam(remote post: Post) async throws(RefusedPost.Reason) {
        guard let filter = index.read({ $0.settings.spam }), let details = post.limited?.details,
            let reason = filter.reason(toRefuse: post, details, countsMentions: !index.read { $0.isWanted(post.user) })
        else { return }
        await record(post, refusedFor: reason)
        throw reason
    }

    func record(_ post: Post, refusedFor reason: RefusedPost.Reason) async {
        let isOpen = !post.visibility.isClosed && !index.read { $0.isPrivate(topic: TopicTable.key(post.topic)) }
        let fields = RefusedPost.layout.fields {
            switch $0 {
            case .author: .name(post.user)
            case .reason: .string(reason.stored.name)
            case .detail: reason.stored.detail
            case .excerpt: .string(isOpen ? post.spamExcerpt : "")
            }
        }
        let (space, all) = (BlogSpaces.settings, RefusedPost.template())
        await log.attempt(to: "record a refused post") {
            guard try await readAll(Template(exactly: fields), from: space).isEmpty else { return }
            _ = try await server.write(Tuple(fields), to: space, lease: BlogLimits.refusedPostLifetime.milliseconds)
            // Several servers may trim the list at once, so each takes by age and not by number.
            let newest = Page(limit: BlogLimits.refusedPosts, order: .newest)
            guard try await server.count(all, in: space, consistency: .local).count > BlogLimits.refusedPosts,
                let last = try await server.readAll(all, from: space, page: newest, consistency: .local).tuples.last
            else { return }
            _ = try await server.takeAll(all, from: space, page: Page(limit: Limits.pageTuples, before: last.id))
        }
    }
}

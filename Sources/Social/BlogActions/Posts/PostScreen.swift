import BlogModel
import BlogStore
import BlogText
import ByteCoding
import Glibc
import Localization
import Synchronization
import TupleSpace

/// Applies the site's rules for posts to the tuples that programs write. Pages and apps post through `PostService`, which applies them itself.
///
/// A server calls this for each command before it proposes the command. So a refused post is never stored, its author
/// gets the reason as the reply, and nothing that is applied depends on Unicode.
package final class PostScreen: Sendable {
    /// The newest rules against spam, with the id of their tuple. The tuple can be large, so it is decoded only once.
    private let spam = Mutex<(id: TupleID, filter: SpamFilter)?>(nil)
    /// The posts that broke a rule against spam, for the admins' list. It keeps only the newest, and so does this stream.
    private let refused = AsyncStream<(Post, RefusedPost.Reason)>.makeStream(
        bufferingPolicy: .bufferingNewest(BlogLimits.refusedPosts))

    package init() {}

    /// The check of an encoded operation's texts; nil if they certainly break no rule. This runs on the thread that owns the state, so it only
    /// looks for bytes. The check parses the texts, which can take a second, and returns the reason why the site refuses them.
    package func inspection(
        of operation: UnsafeRawBufferPointer, under header: CommandHeader, in machine: StateMachine
    ) -> (@Sendable (StateMachine) -> Failure?)? {
        guard Self.mayWritePosts(operation), !Credential.isServer(header.caller) else { return nil }
        var reader = ByteReader(operation)
        // The state machine refuses a malformed operation.
        guard let decoded = try? Operation(from: &reader) else { return nil }
        let posts = WrittenPost.all(in: decoded)
        guard !posts.isEmpty else { return nil }
        let filter = spamFilter(in: machine)
        // Operators may copy the posts of a site that had other limits.
        let isOperator = header.caller == Credential.operator.text
        // The policies have not been checked yet, so a post may be in somebody else's name.
        let sender = AccountName(machine.requester(of: header).name)
        var tagged = isOperator ? [] : posts.compactMap(\.postWithHashtags).filter { $0.user == sender }
        if !tagged.isEmpty, !machine.has(Self.privateTopics, in: BlogSpaces.topics) { tagged = [] }
        let forGroups = posts.compactMap { $0.postForGroup(readingText: !isOperator) }
        let needsChecks =
            !tagged.isEmpty || !forGroups.isEmpty || !isOperator && posts.contains { !$0.isSurelyWithinLimits }
        guard filter != nil || needsChecks, machine.isSetUp else { return nil }
        return { [tagged, refused = refused.continuation] machine in
            do throws(Failure) {
                if !isOperator { try Self.checkLimits(of: posts, in: machine) }
                if Self.namesGroup(forGroups, of: sender, in: machine) { return Self.groupRefusal }
                for post in tagged {
                    if let refusal = Self.refusal(ofTopicOf: post, in: machine) { return refusal }
                }
                guard let filter, let (post, reason) = try Self.firstSpam(among: posts, filter) else { return nil }
                if post.user == sender { refused.yield((post, reason)) }
                return Failure(.notAllowed, reason.refusal.description)
            } catch {
                return error
            }
        }
    }

    /// Adds refused posts to the admins' list until the task is cancelled.
    package func recordRefusals(in database: BlogDatabase) async {
        for await (post, reason) in refused.stream { await database.record(post, refusedFor: reason) }
    }

    /// Spares nearly all other commands their decoding: an operation contains the names of its spaces.
    private static func mayWritePosts(_ operation: UnsafeRawBufferPointer) -> Bool {
        guard let start = operation.baseAddress else { return false }
        return spaceNames.contains { name in
            var rest = 0
            while let found = memchr(start + rest, Int32(name[0]), operation.count - rest) {
                rest = start.distance(to: UnsafeRawPointer(found))
                if operation.count - rest >= name.count, memcmp(found, name, name.count) == 0 { return true }
                rest += 1
            }
            return false
        }
    }

    /// The length before a name is not searched for, because a client can encode it in several ways.
    private static let spaceNames = WrittenPost.spaces.map { Array($0.utf8) }

    // MARK: - Limits

    private static func checkLimits(of posts: [WrittenPost], in machine: StateMachine) throws(Failure) {
        // The site's tuple can be large, and only a long message needs it.
        let hasLongText = posts.contains { $0.textBytes > Site.postLengths.lowerBound }
        let limit = hasLongText ? machine.postLength : Site.postLengths.lowerBound
        let (bytes, most) = (posts.reduce(0) { $0 + $1.textBytes }, BlogLimits.screenedBytes)
        guard bytes <= most else {
            throw Failure(.notAllowed, "The posts of one command have at most \(most) bytes; these have \(bytes).")
        }
        for written in posts where !written.isSurelyWithinLimits {
            guard let (post, details) = written.content else { throw .unknownText }
            let words = details.ownText(of: post.message)
            if let problem = PostRules.problem(lengthOfTopic: post.topic.text)
                ?? PostRules.problem(lengthOf: words, limit: limit)
            {
                throw Failure(.notAllowed, problem.description)
            }
            do throws(BlogError) { try details.checkLimits() } catch { throw Failure(.notAllowed, error.description) }
        }
    }

    // MARK: - Spam

    /// Nil unless the site refuses words, links or mentions.
    private func spamFilter(in machine: StateMachine) -> SpamFilter? {
        guard machine.has(SpamRules.template, in: BlogSpaces.settings) else { return nil }
        let known = spam.withLock { $0 }
        var filter = known?.filter
        // Each change of the rules writes a new tuple.
        if let newer = machine.newestSetting(SpamRules.template, after: known?.id) {
            let new = SpamFilter(SpamRules(newer.tuple.fields) ?? SpamRules())
            spam.withLock { $0 = (newer.id, new) }
            filter = new
        }
        return filter?.rules.refusesPosts == true ? filter : nil
    }

    /// - Returns: the post as admins may see it.
    private static func firstSpam(among posts: [WrittenPost], _ filter: SpamFilter) throws(Failure) -> (
        Post, RefusedPost.Reason
    )? {
        for written in posts {
            guard var (post, details) = written.content else { throw .unknownText }
            post.message = details.message(post.message)
            // Another tuple decides whether the message is Markdown, and can change that later.
            for isMarkdown in [false, true] {
                details.isMarkdown = isMarkdown
                post.details = details
                guard let reason = filter.reason(toRefuse: post) else { continue }
                // An addition may belong to a private post.
                if case .addition = written { post.message = "" }
                return (post, reason)
            }
        }
        return nil
    }
}

extension WrittenPost {
    /// Nil if the text is unknown.
    fileprivate var content: (post: Post, details: PostDetails)? {
        switch self {
        case .post(let post): (post, PostDetails())
        case .addition(let post, let details): (post, details)
        case .unknown: nil
        }
    }

    /// A text has no more characters than bytes, so most posts need no further check.
    fileprivate var isSurelyWithinLimits: Bool {
        guard case .post(let post) = self else { return false }
        return post.message.utf8.count <= Site.postLengths.lowerBound
            && post.topic.text.utf8.count <= PostRules.topicLength.upperBound
    }

    fileprivate var textBytes: Int {
        guard let (post, details) = content else { return 0 }
        let texts =
            [post.topic.text, post.message, details.warning, details.questionLines]
            + details.attachments.map(\.description)
        return texts.reduce(0) { $0 + $1.utf8.count }
    }
}

extension StateMachine {
    /// The same test as `BlogDatabase.isSetUp`. Until a site has accounts, anybody can write its settings.
    fileprivate var isSetUp: Bool {
        guard case .policy(_?) = answer(.policy(space: BlogSpaces.settings), as: .operator) else { return false }
        return has(SetupMark.template, in: BlogSpaces.settings)
    }

    func has(_ template: Template, in space: String) -> Bool {
        if case .count(1...) = answer(.count(space: space, template: template), as: .server) { true } else { false }
    }

    fileprivate var postLength: Int {
        (newestSetting(Site.template).flatMap { Site($0.tuple.fields) } ?? Site()).postLength
    }

    fileprivate func newestSetting(_ template: Template, after id: TupleID? = nil) -> StoredTuple? {
        let page = Page(limit: 1, order: .newest, after: id)
        let query = Query.readAll(space: BlogSpaces.settings, template: template, page: page)
        guard case .tuples(let tuples, _) = answer(query, as: .server) else { return nil }
        return tuples.first
    }
}

extension Credential {
    static let server = Credential.user(BlogSpaces.server)
}

extension Failure {
    fileprivate static let unknownText = Failure(
        .notAllowed,
        "This site checks each post before it is stored, so a transaction cannot take the text from a variable. Read the text first, and write it as a value."
    )
}

import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import BlogTimelines
import Federation
import RecordCoding
import TupleSpace

/// The accounts and posts that a moderator has found.
package struct SpamWave: Sendable {
    package enum State: String, Sendable, CaseIterable { case active, held, suspended }

    package struct Query: Sendable {
        /// A part of a post's text, of a link or of the author's name.
        package var text = ""
        /// A domain, which includes its subdomains.
        package var instance = ""
        /// The maximum age of the accounts in days. Accounts of unknown age match, too.
        package var accountDays: Int?
        /// The maximum age of the posts in days. It does not apply to held accounts.
        package var postDays = 1
        package var state = State.active

        package init() {}
    }

    package struct Author: Sendable {
        package var account: Account
        /// Nil if the account's instance does not say.
        package var created: WallTime?
        package var posts: [(id: TupleID, excerpt: String)] = []
        /// Moderators can neither read nor search private posts.
        package var privatePosts = 0
    }

    /// The author of the newest post comes first.
    package var authors: [Author] = []
    /// Whether the search stopped at a limit.
    package var isPartial = false

    package init() {}
}

extension SpamService {
    package func find(_ query: SpamWave.Query, by administrator: Administrator) async throws -> SpamWave {
        try administrator.require(.moderator)
        var search = try await WaveSearch(query, self)
        try await query.state == .held ? search.readQueue() : search.readRecentPosts()
        return search.wave
    }

    /// The remote accounts that this server knows, by descending id.
    /// - Parameter domain: empty for all instances.
    package func remoteAccounts(at domain: String) -> [Account] {
        let names = index.read { state in
            domain.isEmpty
                ? Array(state.federation.actors.names)
                : Array(state.federation.suspensions.actors(inDomain: domain.lowercased()))
        }
        return names.batches(of: 500).flatMap { batch in
            index.read { state in batch.compactMap { state.federation.account(of: $0) } }
        }
        .sorted { $0.id > $1.id }
    }
}

/// Reads tuples instead of the search index, which leaves out unlisted posts and authors who opted out of searches.
private struct WaveSearch {
    private let service: SpamService
    private let query: SpamWave.Query
    private let words: SoughtWords?
    private let instance: HostRule?
    private let rules: HostRules
    private let held: [AccountName]
    private let privateTopics: Set<String>
    /// The accounts that were looked up; nil for those that do not match.
    private var known: [AccountName: SpamWave.Author?] = [:]
    private(set) var wave = SpamWave()

    /// The posts that are shown of each held account.
    private static let samples = 3

    init(_ query: SpamWave.Query, _ service: SpamService) async throws {
        self.query = query
        self.service = service
        let text = SpamFilter.singleSpaced(query.text.trimmed)
        words = text.isEmpty ? nil : SoughtWords([.init(word: SoughtWord(text), isWhole: false)])
        instance =
            query.instance.trimmed.isEmpty
            ? nil : HostRule(.block, try FederationAdmin.name(ofInstance: query.instance))
        rules = try await service.federationAdmin.currentRules()
        held = try await service.database.readAll(
            AccountReview.held.layout.template(), from: FederationSpaces.rules
        )
        .compactMap { AccountReview.held.layout.row($0)?[.actor].name }
        privateTopics = try await service.privateTopics()
    }

    mutating func readQueue() async throws {
        for name in held.reversed() {
            guard var author = try await author(name) else { continue }
            let posts = try await service.server.readAll(
                PostTuple.layout.template([.author: .name(name)]), from: BlogSpaces.limited,
                page: Page(limit: Self.samples, order: .newest), consistency: .local
            ).tuples.compactMap { Post($0, in: BlogSpaces.limited) }
            guard matches([author.account.shortName]) || posts.contains(where: { matches($0) }) else { continue }
            wave.isPartial = wave.authors.count == BlogLimits.selection
            if wave.isPartial { return }
            for post in posts { author.add(post, isPrivate: isPrivate(post)) }
            wave.authors.append(author)
        }
    }

    mutating func readRecentPosts() async throws {
        let plain = try await recentPosts(Timeline.everyone.template, in: BlogSpaces.posts)
        let limited = try await recentPosts(PostTuple.template, in: BlogSpaces.limited)
        let all = (plain + limited).sorted { $0.tupleID > $1.tupleID }
        if all.count > BlogLimits.selection { wave.isPartial = true }
        var places: [AccountName: Int] = [:]
        for post in all.prefix(BlogLimits.selection) {
            guard let author = known[post.user] ?? nil else { continue }
            let (position, isPrivate) = (places[post.user] ?? wave.authors.count, isPrivate(post))
            if places.updateValue(position, forKey: post.user) == nil { wave.authors.append(author) }
            wave.authors[position].add(post, isPrivate: isPrivate)
        }
    }

    private mutating func recentPosts(_ template: Template, in space: String) async throws -> [Post] {
        let start = service.clock.firstID(at: service.clock.time(daysAgo: query.postDays))
        var pages = PageReader(
            template, from: space, of: service.server, first: Page(limit: 200, order: .newest, after: start),
            consistency: .local)
        var (found, examined) = ([Post](), 0)
        while let tuples = try await pages.next() {
            guard found.count <= BlogLimits.selection, examined < BlogLimits.examinedPosts else {
                wave.isPartial = true
                break
            }
            examined += tuples.count
            // Moderators do not even learn that a local user wrote a private post.
            for post in tuples.compactMap({ Post($0, in: space) }) where post.user.isRemote || !isPrivate(post) {
                if matches(post), try await author(post.user) != nil { found.append(post) }
            }
            await Task.yield()
        }
        return found
    }

    private func isPrivate(_ post: Post) -> Bool {
        post.visibility.isClosed || privateTopics.contains(post.topic.key)
    }

    private func matches(_ texts: [String]) -> Bool { words?.found(in: FilterText(texts)).isEmpty != true }

    private func matches(_ post: Post) -> Bool {
        guard words != nil else { return true }
        let name = String(post.user.text.prefix { $0 != "@" })
        return matches(
            isPrivate(post)
                ? [name] : [name] + SpamFilter.texts(of: post) + SpamFilter.targets(of: post))
    }

    private mutating func author(_ name: AccountName) async throws -> SpamWave.Author? {
        if let known = known[name] { return known }
        let account = try await service.account(name) ?? .stranger(name)
        let author = SpamWave.Author(
            account: account,
            created: account.isStranger
                ? account.remote?.created.map(WallTime.init(milliseconds:)) : service.clock.time(of: account.id)
        )
        let found = matches(author) ? author : nil
        known[name] = .some(found)
        return found
    }

    private func matches(_ author: SpamWave.Author) -> Bool {
        let account = author.account
        if let days = query.accountDays, let created = author.created, created < service.clock.time(daysAgo: days) {
            return false
        }
        let hosts = account.remote.map { [$0.host[...], HostRules.domain(of: $0.handle.lowercased())] } ?? []
        if let instance, !hosts.contains(where: { instance.holds(for: $0) }) { return false }
        if account.remote.map({ rules.blocks($0) || $0.isSuspended }) ?? (account.standing != .active) {
            return query.state == .suspended
        }
        return query.state == (account.remote != nil && held.contains(account.name) ? .held : .active)
    }
}

extension SpamWave.Author {
    fileprivate mutating func add(_ post: Post, isPrivate: Bool) {
        if isPrivate { privatePosts += 1 } else { posts.append((post.id, post.spamExcerpt)) }
    }
}

import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Federation
import Localization
import Synchronization
import Timeouts
import TupleJSON
import TupleSpace

/// Contacts other instances on behalf of local users. `FederationHTTP` provides this.
package protocol RemoteFinder: AnyObject, Sendable {
    /// Finds a person or post, and stores what it finds.
    func find(_ address: RemoteAddress) async -> RemoteFinding
    /// Like `find`, for work that nobody waits for: it gives a slow instance all its time, and ends when the task is cancelled.
    func search(_ address: RemoteAddress) async -> RemoteFinding
    /// Fetches a profile and the latest posts, if they are old.
    func refresh(_ person: RemotePerson) async
    /// Fetches the missing ancestors and replies of a post.
    func completeThread(around post: TupleID) async
    /// Sends an activity of the instance actor, once.
    /// - Returns: whether the inbox took it.
    func send(_ activity: JSON, to inbox: String) async -> Bool
}

package enum RemoteFinding: Equatable, Sendable {
    case person(AccountName)
    case post(TupleID)
    /// There is no such person or post, or the instance does not show it to this site.
    case nothing
    /// The instance is unreachable.
    case silence
}

/// Finds remote actors and posts. Only signed-in users can make this server contact other instances.
extension FederationService {
    /// The maximum number of remote searches by one user within `searchPeriod`.
    private static let searches = 30
    private static let searchPeriod = TimeSpan.minutes(5)
    /// How long users wait for another instance. The search continues, so the next one may find the result locally.
    private static let timeout = Duration.seconds(10)
    /// The same profile or thread is fetched at most once in this time.
    private static let refreshInterval = TimeSpan.minutes(10)

    /// Sets the finder for as long as the caller keeps it.
    package func use(_ finder: any RemoteFinder, waits: RemoteWaits = RemoteWaits()) {
        memory.finder = finder
        memory.waits.withLock { $0 = waits }
    }

    package var hasFinder: Bool { memory.finder != nil }

    /// Finds a person or post for an import.
    package func search(_ address: RemoteAddress) async -> RemoteFinding {
        await memory.finder?.search(address) ?? .silence
    }

    /// Finds the person or post whose full name or URL somebody typed or pasted.
    /// - Returns: nil if the text is no such address, or federation is off.
    /// - Throws: the reason in words, if nothing is found.
    package func find(_ text: String, by user: SignedInUser) async throws -> RemoteFinding? {
        try await find(text, by: user, within: Self.timeout)
    }

    private func find(_ text: String, by user: SignedInUser, within timeout: Duration) async throws -> RemoteFinding? {
        guard case .on(let site) = await state(), let address = RemoteAddress(text, at: site)
        else { return nil }
        let host = address.host
        let isBlocked = if case .name(let name) = address { isBlocked(host: name) } else { isBlocked(host: host) }
        guard !isBlocked else {
            throw BlogError(
                .notAllowed, "This site has no contact with \(host). If you miss somebody there, ask an admin.")
        }
        if let known = known(at: address) {
            switch known {
            case .person(let name): Task { await refresh(name, for: user) }
            case .post(let id) where !index.read({ $0.access(for: user.reader).allows(id) }):
                throw Self.nothing(at: address)
            default: break
            }
            return known
        }
        guard let finder = memory.finder else { throw BlogError.reading }
        let isAllowed = memory.searches.withLock {
            $0.add(
                "search by \(user.name)", upTo: Self.searches, within: Self.searchPeriod, at: clock.now)
        }
        guard isAllowed else {
            throw BlogError(
                .tooMany, "You can search other instances \(Self.searches) times in five minutes. Try again later.")
        }
        let search = Task { await finder.find(address) }
        switch await search.value(within: timeout) ?? .silence {
        case .nothing: throw Self.nothing(at: address)
        case .silence: throw BlogError(.outOfOrder, "\(host) does not answer. Check the name, or try again later.")
        case let found: return found
        }
    }

    /// Resolves the handles in a post that is not public, before it is written.
    /// - Throws: `invalid` if a recipient of a direct message does not exist or is blocked, or if it is not certain whom a
    ///   former handle means now. If the instance of an unknown recipient is slow, the message waits.
    func check(recipientsOf draft: Draft, by user: SignedInUser) async throws {
        guard draft.visibility.isClosed, memory.finder != nil else { return }
        var mayWait = draft.visibility == .direct
        let end = ContinuousClock.now + memory.waits.withLock { $0.sending }
        for name in draft.details.parts(of: draft.message).compactMap(\.accountName) where name.isRemote {
            let handle = name.text
            let known = index.read { $0.federation.account(handle: name)?.remote }
            let isFormer = known.map { $0.handle.lowercased() != handle.lowercased() } ?? false
            guard isFormer || mayWait && known.map(refuses) ?? true else { continue }
            do {
                _ = try await find("@\(handle)", by: user, within: isFormer ? Self.timeout : end - .now)
            } catch let problem as BlogError where problem.kind != .tooMany {
                guard problem.kind == .outOfOrder, !isFormer else { throw BlogError(.invalid, problem.phrase) }
                // One timeout is enough for a request. The other recipients are looked for in the background.
                mayWait = false
            }
        }
    }

    private static func nothing(at address: RemoteAddress) -> BlogError {
        switch address {
        case .name(let name): BlogError(.notFound, "There is no account \(name).")
        case .url: BlogError(.notFound, "There is no public profile or post at this address.")
        }
    }

    /// The actor or post at this address, if it is already stored.
    package func known(at address: RemoteAddress) -> RemoteFinding? {
        switch address {
        case .name(let name):
            // A handle that an account has given up may belong to another one now.
            let account = index.read { $0.federation.account(handle: AccountName(name)) }
            return account.flatMap { $0.handle.text.lowercased() == name.lowercased() ? .person($0.name) : nil }
        case .url(let url):
            let (post, person) = index.read {
                ($0.federation.posts.post(at: url), $0.federation.actors.person(id: url))
            }
            if let post { return .post(post) }
            if let person { return .person(AccountName(person.name)) }
            // This looks at all people, so do it without holding the index's lock.
            return index.read(\.federation.actors.all).first { $0.account.remotePage == url }
                .map { .person($0.account.name) }
        }
    }

    // MARK: - Refreshing

    /// Fetches the profile and the latest posts of a remote user if they are old. A page that shows the person calls
    /// this first.
    /// - Returns: false if posts may still come.
    @discardableResult
    package func refresh(_ name: AccountName, for user: SignedInUser) async -> Bool {
        guard let person = person(name), !refuses(person) else { return true }
        return await ask(about: "person \(person.id)") { await $0.refresh(person) }
    }

    /// Fetches the missing posts of the thread around a remote post.
    /// - Returns: false if posts may still come.
    package func completeThread(around post: TupleID, for user: SignedInUser) async -> Bool {
        let posts = index.read { state -> [TupleID] in
            let id = state.facts.original(of: post)
            guard state.access(for: user.reader).allows(id), state.isPresent(id) else { return [] }
            // Further posts may be missing above the first one that is stored.
            let first = state.threads.ancestors(of: id, upTo: Threads.threadLimit).first ?? id
            return Set([first, id]).filter { state.federation.posts[$0] != nil }.sorted()
        }
        guard !posts.isEmpty else { return true }
        return await withTaskGroup(of: Bool.self) { group in
            for post in posts {
                group.addTask { await ask(about: "thread \(post)") { await $0.completeThread(around: post) } }
            }
            return await group.allSatisfy { $0 }
        }
    }

    /// Lets the finder do something, unless it has done that a moment ago. Returns soon, and the work goes on.
    /// - Returns: whether the work has ended.
    private func ask(about reason: String, _ body: @escaping @Sendable (any RemoteFinder) async -> Void) async -> Bool {
        guard case .on = await state(), let finder = memory.finder else { return true }
        let now = clock.now
        if memory.refreshes.withLock({ $0.add(reason, upTo: 1, within: Self.refreshInterval, at: now) }) {
            memory.runningRefreshes.withLock { _ = $0.insert(reason) }
            let work = Task {
                await body(finder)
                memory.runningRefreshes.withLock { _ = $0.remove(reason) }
            }
            await work.value(within: memory.waits.withLock { $0.reading })
        }
        return memory.runningRefreshes.withLock { !$0.contains(reason) }
    }
}

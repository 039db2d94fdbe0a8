@testable import BlogIndexing
import BlogStore
import Foundation
import InputFiles
@testable import Microblog
import Testing
@testable import TupleSpace
import Waiting

/// A microblog in this process's memory, with the policies and the state machine of the real one.
/// Its leases end only through `store.pass`.
struct TestMicroblog {
    let store: InMemoryTupleStore
    let microblog: Microblog
    let actions = CommittedActions()

    static let password = "a horse on the battery"

    /// - Parameters:
    ///   - clock: nil: this machine's.
    ///   - memoryLimit: bytes, for a store with this machine's clock; 0 for no limit.
    ///   - diskLimit: the same for posts.
    ///   - level: the feature level of such a store.
    init(
        clock: ClusterClock? = nil, memoryLimit: UInt64 = 0, diskLimit: UInt64 = 0,
        level: UInt32 = FeatureLevels.highest,
        _ configure: (inout Microblog.Settings) -> Void = { _ in }
    ) {
        var machine = StateMachine()
        machine.memoryLimit = memoryLimit
        machine.diskLimit = diskLimit
        machine.featureLevel = level
        store =
            clock.map { InMemoryTupleStore(clock: $0, leaseTime: .manual) }
            ?? InMemoryTupleStore(holding: machine, leaseTime: .manual)
        var settings = Microblog.Settings()
        if ProcessInfo.processInfo.environment["STARLING_SMALL_INDEX_CACHE"] != nil {
            settings.indexKeeper = IndexKeeper(
                directory: "data", in: try? IndexProcess.newDisk(), cacheBytes: ChunkCache.blobBytes, tell: { _ in },
                endProcess: { fatalError($0) })
        }
        configure(&settings)
        microblog = Microblog(store: ActionCheckingStore(store, actions), settings: settings)
    }

    /// Gives the body the microblog with alice, an admin, and bob, carol and mallory, who are users.
    static func use(
        clock: ClusterClock? = nil, memoryLimit: UInt64 = 0, diskLimit: UInt64 = 0,
        level: UInt32 = FeatureLevels.highest,
        _ configure: (inout Microblog.Settings) -> Void = { _ in },
        _ body: (TestMicroblog) async throws -> Void
    ) async throws {
        let test = TestMicroblog(clock: clock, memoryLimit: memoryLimit, diskLimit: diskLimit, level: level, configure)
        let following = Task { await test.microblog.run() }
        defer { following.cancel() }
        try await eventually("the index is there") { test.microblog.index.isServing }
        _ = try await test.microblog.accounts.setUp(name: "alice", password: password, access: .open)
        // Members may use other spaces, too.
        _ = try await test.store.acting(as: .operator).setPolicy(BlogPolicies.fallback, of: nil)
        for name in ["bob", "carol", "mallory"] as [AccountName] {
            _ = try await test.microblog.accounts.create(name: name, password: password, role: .user, by: "a test")
        }
        try await body(test)
    }

    /// Runs another server's microblog, which follows the same tuples meanwhile.
    /// - Parameter late: the store through which it learns of them; nil for the usual one.
    func following(
        _ blog: Microblog, _ late: (any SharedTupleStore)? = nil, _ body: () async throws -> Void
    ) async throws {
        let following = Task { await blog.index.follow(late ?? store) }
        defer { following.cancel() }
        try await eventually("the other index follows the log") { blog.index.isServing }
        try await body()
        following.cancel()
        await following.value
    }

    func signIn(_ name: AccountName) async throws -> SignedInUser {
        try await microblog.sessions.signIn(name: name, password: Self.password, application: "a test").user
    }

    /// Lets so much time pass at once that unused images are deleted.
    func letLooseImagesGo() async { await store.pass(milliseconds: microblog.pictures.looseImageLifetime.milliseconds) }

    /// The tuplespace as this user sees it, without the microblog.
    func raw(_ name: String?) -> any TupleStore { store.acting(as: name.map { .user($0) } ?? .anonymous) }
}

extension PictureService {
    func upload(_ picture: [UInt8], description: String, as user: SignedInUser) async throws -> AttachedPicture {
        try await upload(TemporaryFile(picture, in: "/tmp"), description: description, as: user)
    }
}

extension TimelineService {
    func search(_ text: String, limit: Int, offset: Int = 0, for reader: AccountName?) async throws -> [Status] {
        try await search(PostQuery(text), limit: limit, offset: offset, for: reader.map(Reader.member)).statuses
    }
}

/// Returns nil if a policy refuses the request, and throws any other error.
///
/// A policy that depends on the tuple does not refuse a read or take: it lets no tuple match. So callers must also show
/// that their template matches a tuple.
func unlessForbidden<Result>(_ request: () async throws -> Result) async throws -> Result? {
    do {
        return try await request()
    } catch let failure as Failure where failure.code == .notAllowed {
        return nil
    }
}

/// Expects that something is refused with this kind of error.
func expectProblem(
    _ kind: BlogError.Kind, _ comment: Comment? = nil, sourceLocation: SourceLocation = #_sourceLocation,
    _ body: () async throws -> Void
) async {
    do {
        try await body()
        Issue.record("this was not refused", sourceLocation: sourceLocation)
    } catch let problem as BlogError {
        #expect(problem.kind == kind, comment, sourceLocation: sourceLocation)
    } catch {
        Issue.record("refused by something else: \(error)", sourceLocation: sourceLocation)
    }
}

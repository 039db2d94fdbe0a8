import Federation
import TupleSpace

/// Keeps other instances from filling the memory. Our servers write for them, so the tuplespace's quotas for users do
/// not apply.
extension InboxService {
    /// Whether more remote data may be stored. The last eighth of the users' memory is reserved for local users.
    func hasRoom() async throws(Failure) -> Bool {
        let report = try await server.memory(of: [], consistency: .local)
        return report.limit == 0 || report.total < report.shared - report.shared / 8
    }
}

extension FederationMaintenance {
    /// Deletes the oldest remote posts if there are too many, or if they take more than a quarter of the users' memory.
    func limitPosts() async throws {
        let (count, memory) = index.read { ($0.federation.posts.count, $0.federation.posts.memory) }
        guard count > 0 else { return }
        let report = try await server.memory(of: [], consistency: .local)
        let room = min(FederationLimits.postMemory, report.limit == 0 ? .max : Int(clamping: report.shared / 4))
        guard count > FederationLimits.posts || memory > room else { return }
        // One more percent is deleted, so that the next posts fit without another search.
        try await forgetPosts(beyond: FederationLimits.posts * 99 / 100, memory: room - room / 100)
    }

    /// The posts that are looked at in one go. Other requests get their turn in between.
    private static let lookedAt = 2_000

    /// Deletes the oldest remote posts, with the facts about them, until both limits hold. Posts with replies, likes,
    /// boosts or bookmarks are deleted last.
    /// - Parameter memory: bytes, as `RemotePostTable` estimates them.
    func forgetPosts(beyond count: Int, memory: Int = .max) async throws {
        var excess = index.read {
            (count: $0.federation.posts.count - count, memory: $0.federation.posts.memory - memory)
        }
        guard excess.count > 0 || excess.memory > 0 else { return }
        let bookmarked = index.read { state in
            state.people.indices.reduce(into: Set<UInt64>()) { $0.formUnion(state.people[$1].bookmarked) }
        }
        var doomed: [UInt64] = []
        for takesDiscussed in [false, true] {
            var last: UInt64? = 0
            while let above = last, excess.count > 0 || excess.memory > 0 {
                let page = index.read { state in
                    state.federation.posts.oldest(Self.lookedAt, above: above).map { id in
                        (id: id, memory: state.federation.posts[id]?.memory ?? 0, isDiscussed: state.isDiscussed(id))
                    }
                }
                last = page.last?.id
                for post in page where (post.isDiscussed || bookmarked.contains(post.id)) == takesDiscussed {
                    guard excess.count > 0 || excess.memory > 0 else { break }
                    doomed.append(post.id)
                    excess = (excess.count - 1, excess.memory - Int(post.memory))
                }
            }
        }
        for id in doomed {
            guard let tuple = index.read({ $0.limited[id]?.tuple }) else { continue }
            _ = try await server.take(TupleID(tuple), from: BlogSpaces.limited)
            for (space, fact) in try await database.facts(about: id) { _ = try await server.take(fact.id, from: space) }
        }
    }
}

extension VerifiedActivity.Kind {
    /// Whether the action removes more than it stores, or responds to a local user's follow. Such actions are applied
    /// however full the memory is.
    var needsNoRoom: Bool {
        switch self {
        case .delete, .deleteAccount, .undo, .accept, .reject: true
        case .follow, .post, .edit, .like, .boost, .boostNote, .block, .changeProfile, .move, .report: false
        }
    }
}

extension BlogIndex.State {
    fileprivate func isDiscussed(_ post: UInt64) -> Bool {
        [MarkTable.Kind.answer, .favourite, .boost].contains { marks.count($0, on: post) > 0 }
    }
}

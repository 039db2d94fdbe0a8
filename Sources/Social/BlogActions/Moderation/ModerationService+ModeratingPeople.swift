import BlogIndexing
import BlogMedia
import BlogModel
import BlogSignIn
import BlogStore
import TupleSpace

/// A part of a profile that moderators can clear.
package enum ProfilePart: String, Sendable, CaseIterable {
    /// The display name, bio and fields.
    case texts
    case pictures
}

/// Moderators' actions on an account, besides suspending it (`setStanding`).
extension ModerationService {
    /// Signs the user out everywhere, and ends the other ways into the account. The password stays.
    package func signOut(_ name: AccountName, by user: SignedInUser) async throws -> Revocation {
        let (account, entry) = try await entry(about: name, by: user, noting: "sign out")
        return try await database.commit(entry.ending(.signOutByStaff, of: account.name, by: user.name)).ended
            .revocation
    }

    /// Permanently clears parts of a profile. The user can fill them in again.
    package func clearProfile(
        of name: AccountName, _ parts: Set<ProfilePart> = Set(ProfilePart.allCases), by user: SignedInUser
    ) async throws {
        try user.checkIsNot(name)
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        try user.checkMayModerate(account)
        var left: [TupleID] = []
        _ = try await accounts.change(
            name, as: user, atLeast: .moderator, federating: { .changeProfile(of: account.name, $0) }
        ) { account in
            if parts.contains(.texts) {
                account.profile.displayName = ""
                account.profile.note = ""
                account.profile.fields = []
            }
            if parts.contains(.pictures) {
                left = [account.profile.avatar, account.profile.header].compactMap { $0 }
                account.profile.avatar = nil
                account.profile.header = nil
            }
            return .auditEntry("clear profile", user.name, account.name)
        }
        await pictures.leave(left, by: account.name)
    }

    private static let postsAtOnce = 16

    /// Permanently deletes all posts of a user that the moderator can read, or that were reported.
    /// - Parameter duration: the time after which it stops. Call it again to continue.
    /// - Returns: the number of deleted posts, and whether none are left.
    package func deletePosts(
        of name: AccountName, by user: SignedInUser, within duration: Duration = .seconds(15)
    ) async throws -> (count: Int, isAll: Bool) {
        let account = try await lookAfter(name, by: user, noting: "delete posts")
        return try await delete(
            deletablePosts(of: account.name, by: user), of: account.name, by: user, within: duration)
    }

    /// The posts that `deletePosts` would delete now.
    package func deletablePosts(of author: AccountName, by user: SignedInUser) async throws -> [TupleID] {
        let all = index.read { state in
            var posts: [TupleID] = []
            state.people.posts(by: author).forEach(newestFirst: true) { id in
                if state.facts.original(of: id) == id { posts.append(id) }
                return true
            }
            return posts
        }
        return try await deletable(among: all, of: author, by: user)
    }

    private func deletable(among posts: [TupleID], of author: AccountName, by user: SignedInUser) async throws
        -> [TupleID]
    {
        guard user.role >= .moderator else { throw BlogError.needs(.moderator) }
        let reported = try await database.reportedPosts(of: author)
        return index.read(each: posts) { state, id in reported.contains(id) || state.mayModerate(id, user) ? id : nil }
            .compactMap { $0 }
    }

    /// Like `deletePosts`, for the posts with pictures. It also deletes all pictures that no post shows, except those of the profile and of scheduled posts.
    /// - Returns: the same as `deletePosts`.
    package func deletePictures(
        of name: AccountName, by user: SignedInUser, within duration: Duration = .seconds(15)
    ) async throws -> (count: Int, isAll: Bool) {
        let account = try await lookAfter(name, by: user, noting: "delete pictures")
        let pictured = index.read { Array($0.pictureAccess.picturedPosts(by: account.name)) }
        let all = try await deletable(among: pictured, of: account.name, by: user)
        let result = try await delete(all, of: account.name, by: user, within: duration)
        guard result.isAll else { return result }
        for picture in index.read({ $0.pictureAccess.loosePictures(of: account.name) })
        where try await pictures.claimRemoval(of: picture, by: account.name) {
            _ = try await server.take(picture, from: BlogSpaces.media)
        }
        return result
    }

    /// Tells the author first, so that a failure on the way cannot leave posts deleted without a notice.
    private func delete(_ all: [TupleID], of author: AccountName, by user: SignedInUser, within duration: Duration)
        async throws -> (count: Int, isAll: Bool)
    {
        if !all.isEmpty { try await database.tellOfDeletingPosts(of: author, by: user) }
        let end = ContinuousClock.now + duration
        var count = 0
        for ids in all.batches(of: Self.postsAtOnce) {
            guard ContinuousClock.now < end else { return (count, false) }
            count += try await withThrowingTaskGroup(of: Int.self) { group in
                for id in ids {
                    group.addTask {
                        do {
                            try await self.posts.delete(id, isNoted: false, as: user)
                            return 1
                        } catch let problem as BlogError where problem.kind == .notFound { return 0 }
                    }
                }
                return try await group.reduce(0, +)
            }
        }
        return (count, true)
    }

    private func lookAfter(_ name: AccountName, by user: SignedInUser, noting what: String) async throws -> Account {
        let (account, entry) = try await entry(about: name, by: user, noting: what)
        try await database.commit(entry)
        return account
    }

    /// The account, if the user may moderate it, and the transaction that logs an action on it.
    private func entry(about name: AccountName, by user: SignedInUser, noting what: String) async throws -> (
        account: Account, entry: BlogTransaction
    ) {
        guard user.role >= .moderator else { throw BlogError.needs(.moderator) }
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        try user.checkMayModerate(account)
        return (
            account, try BlogTransaction(for: user, atLeast: .moderator, [.auditEntry(what, user.name, account.name)])
        )
    }
}

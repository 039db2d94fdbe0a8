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
        let account = try await lookAfter(name, by: user, noting: "sign out")
        return try await sessions.credentials.recover(account.name, by: user.name)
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

    /// Permanently deletes all posts of a user.
    /// - Parameter duration: the time after which it stops. Call it again to continue.
    /// - Returns: the number of deleted posts, and whether none are left.
    package func deletePosts(
        of name: AccountName, by user: SignedInUser, within duration: Duration = .seconds(15)
    ) async throws -> (count: Int, isAll: Bool) {
        let account = try await lookAfter(name, by: user, noting: "delete posts")
        let page = StatusPage(limit: Self.postsAtOnce)
        return try await deleteAll(of: account.name, by: user, within: duration) {
            $0.timelines.posts(by: account.name, without: [.boosts], for: .custodian(of: account.name), page).ids
        }
    }

    /// Permanently deletes a user's posts with pictures, and all other pictures except those of the profile and of scheduled posts.
    /// - Returns: the same as `deletePosts`.
    package func deletePictures(
        of name: AccountName, by user: SignedInUser, within duration: Duration = .seconds(15)
    ) async throws -> (count: Int, isAll: Bool) {
        let account = try await lookAfter(name, by: user, noting: "delete pictures")
        let result = try await deleteAll(of: account.name, by: user, within: duration) {
            Array($0.pictureAccess.picturedPosts(by: account.name, limit: Self.postsAtOnce))
        }
        guard result.isAll else { return result }
        for picture in index.read({ $0.pictureAccess.loosePictures(of: account.name) })
        where try await pictures.claimRemoval(of: picture, by: account.name) {
            _ = try await server.take(picture, from: BlogSpaces.media)
        }
        return result
    }

    /// Tells the author first, so that a failure on the way cannot leave posts deleted without a notice.
    /// - Parameter next: returns some of the posts that are left.
    private func deleteAll(
        of author: AccountName, by user: SignedInUser, within duration: Duration, _ next: (BlogIndex.State) -> [TupleID]
    ) async throws -> (count: Int, isAll: Bool) {
        if !index.read(next).isEmpty { try await database.tellOfDeletingPosts(of: author, by: user) }
        let end = ContinuousClock.now + duration
        var count = 0
        while true {
            let ids = index.read(next)
            guard !ids.isEmpty else { return (count, true) }
            guard ContinuousClock.now < end else { return (count, false) }
            let deleted = try await withThrowingTaskGroup(of: Int.self) { group in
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
            // Somebody else is deleting the same posts, and this server's index has yet to learn of it.
            if deleted == 0 { try await Task.sleep(for: .milliseconds(20)) }
            count += deleted
        }
    }

    private func lookAfter(_ name: AccountName, by user: SignedInUser, noting what: String) async throws -> Account {
        guard user.role >= .moderator else { throw BlogError.needs(.moderator) }
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        try user.checkMayModerate(account)
        try await database.commit(
            BlogTransaction(for: user, atLeast: .moderator, [.auditEntry(what, user.name, account.name)]))
        return account
    }
}

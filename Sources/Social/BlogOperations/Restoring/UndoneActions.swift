import BlogIndexing
import BlogModel
import TupleSpace

/// Compares a restored site with its latest state, to find the actions that the restore has undone.
struct UndoneActions {
    let state: BlogIndex.State

    /// Up to this number of deleted posts of one author are listed one by one.
    private static let postsOneByOne = 10

    /// Everything that has ended or was deleted in the later state, and is here again.
    /// - Parameters:
    ///   - now: the state as it was restored.
    ///   - tokens: those of the backup.
    func all(
        since later: LatestState, _ now: LatestState, _ tokens: [TokenRecord], _ clock: BlogClock
    ) -> [UndoneAction] {
        var actions: [UndoneAction] = []
        // People who are deleted, suspended or have left are signed out, too. Posts go only with a deleted account.
        var gone: Set<AccountName> = []
        var deleted: Set<AccountName> = []
        for (key, account) in state.accounts.all.map({ (key: $0.name.key, account: $0) }).sorted(by: { $0.key < $1.key }
        ) {
            guard clock.time(of: account.id) <= later.time else { continue }
            guard let new = later.accounts[key], new.standing != .deleted else {
                gone.insert(account.name)
                deleted.insert(account.name)
                actions.append(UndoneAction(.deletedAccount, account.name))
                continue
            }
            if new.standing == .suspended, account.standing == .active {
                gone.insert(account.name)
                actions.append(UndoneAction(.suspension, account.name, detail: later.reasons[key] ?? ""))
            }
            if new.standing == .left || new.hasAlsoLeft, !account.hasLeft {
                gone.insert(account.name)
                actions.append(UndoneAction(.departure, account.name))
            }
            if new.role != account.role { actions.append(UndoneAction(.role, account.name, detail: new.role.rawValue)) }
            if let password = later.passwords[key], now.passwords[key] != password {
                var action = UndoneAction(.password, account.name)
                action.password = password
                actions.append(action)
            }
        }
        // Some browsers may have been away for so long that their sessions expired. To end those again does no harm.
        for session in state.accounts.allSessions.sorted(by: { $0.id < $1.id })
        where later.sessions[session.digest] == nil {
            guard clock.time(of: session.id) <= later.time, !gone.contains(session.name) else { continue }
            var action = UndoneAction(.signOut, session.name, detail: session.application)
            action.session = session.digest
            actions.append(action)
        }
        // The end of a session also ends its token.
        let ended = Set(actions.compactMap(\.session))
        for token in tokens where !later.tokens.contains(token.digest) && !ended.contains(token.digest) {
            guard !gone.contains(AccountName(token.user)) else { continue }
            var action = UndoneAction(.token, AccountName(token.user))
            action.session = token.digest
            actions.append(action)
        }
        actions += (deletedPosts(since: later, now, clock) + editedPosts(since: later, now)).filter {
            !deleted.contains($0.name)
        }
        let lost = now.lostPosts(of: later)
        return actions + (lost > 0 ? [UndoneAction(.lostPosts, "", detail: String(lost))] : [])
    }

    private func editedPosts(since later: LatestState, _ now: LatestState) -> [UndoneAction] {
        var edited: [AccountName: [TupleID]] = [:]
        // The edits of a deleted post stay while the deletion can be undone.
        let deleted = Set(now.posts(deletedIn: later, state.clock))
        for (post, edit) in later.rights?.edits ?? [:]
        where edit > now.rights?.edits[post] ?? .zero && !deleted.contains(post) {
            if let author = state.author(ofPost: post), !author.isRemote { edited[author, default: []].append(post) }
        }
        return edited.sorted { $0.key < $1.key }.map { name, ids in
            var action = UndoneAction(.editedPosts, name)
            action.posts = Array(ids.sorted().prefix(BlogLimits.undonePosts))
            return action
        }
    }

    private func deletedPosts(
        since later: LatestState, _ now: LatestState, _ clock: BlogClock
    ) -> [UndoneAction] {
        var deleted: [AccountName: [TupleID]] = [:]
        for id in now.posts(deletedIn: later, clock) {
            if let author = state.author(ofPost: id) { deleted[author, default: []].append(id) }
        }
        return deleted.sorted { $0.key < $1.key }.flatMap { name, ids -> [UndoneAction] in
            let atOnce = ids.count <= Self.postsOneByOne ? 1 : BlogLimits.undonePosts
            return stride(from: 0, to: ids.count, by: atOnce).map { start in
                var action = UndoneAction(.deletedPosts, name)
                action.posts = Array(ids[start..<min(start + atOnce, ids.count)])
                return action
            }
        }
    }
}

import BlogModel
import TupleSpace

/// Decides who may report a post, and which moderators handle the reports about a user.
package struct ReportRules {
    let state: BlogIndex.State

    /// Whether a moderator may read and resolve reports about a user. Moderators handle reports about ordinary users, and admins about
    /// everybody. Nobody handles reports about themselves, except an admin who is the only one.
    package func handlesReports(about name: AccountName, _ moderator: Account) -> Bool {
        guard moderator.role >= .moderator else { return false }
        let reported = state.accounts[name.key]
        guard let reported, reported.name == name else { return true }
        if reported.name == moderator.name { return moderator.role == .admin && !hasAdmin(beside: moderator) }
        return reported.role < moderator.role || moderator.role == .admin
    }

    private func hasAdmin(beside admin: Account) -> Bool {
        state.accounts.hasActiveAdmin(besides: admin.name)
    }

    /// Whether a user may report a post or boost: they can read it, or could until its author blocked them. Moderators will see it.
    package func mayReport(_ id: TupleID, _ reader: AccountName) -> Bool {
        guard state.isPresent(id) else { return false }
        if let host = reader.reportingServer { return state.federatedPosts.isKnown(id, at: host) }
        if state.access(for: .member(reader)).ignoringBlocks.allows(id) { return true }
        let post = state.facts.original(of: id)
        // A block also removes the follower, who could read this post until then.
        guard let limited = state.limited[post], limited.visibility == .private,
            state.topicRules.isVisible(limited.topic, to: reader),
            let author = state.posts[post]?.author
        else { return false }
        return (state.people[author].records[.formerFollower] ?? [:]).contains { removed, record in
            record[.user].name == reader && post < removed
        }
    }

    /// Those of these posts that a user may report as posts of this person. Earlier releases wrote reports with any ids.
    package func reportable(_ ids: [TupleID], of name: AccountName, by reporter: AccountName) -> [TupleID] {
        ids.filter { mayReport($0, reporter) && state.publisher(of: $0) == name }
    }

    /// Whether a moderator may answer a person's appeals, and read the notes about them.
    package func mayDecide(about name: AccountName, _ moderator: Account) -> Bool {
        name != moderator.name && handlesReports(about: name, moderator)
    }
}

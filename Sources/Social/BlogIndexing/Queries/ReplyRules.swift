import BlogModel
import Federation
import TupleSpace

/// Decides who may reply to a post. Programs can write any reply, so the rules are checked again whenever one is read.
package struct ReplyRules {
    let state: BlogIndex.State

    package enum Permission {
        case given, needsApproval, refused
    }

    func permission(by rule: InteractionRule, of author: AccountName, for name: AccountName) -> Permission {
        func isIn(_ group: QuotePolicy) -> Bool {
            group == .everybody || group == .followers && state.followers.contains(name, of: author)
        }
        return name == author || isIn(rule.automatic)
            ? .given : author.isRemote && isIn(rule.manual) ? .needsApproval : .refused
    }

    /// The people whom a post mentions or replies to may always reply.
    package func permission(toReplyTo post: TupleID, for name: AccountName) -> Permission {
        guard let rule = state.details(of: post)?.replyRule, let author = state.author(ofPost: post) else {
            return .given
        }
        return isNamed(name, by: post) ? .given : permission(by: rule, of: author, for: name)
    }

    func isNamed(_ name: AccountName, by post: TupleID) -> Bool {
        let remote = state.federation.handles(mentionedIn: post).compactMap {
            state.federation.account(handle: $0)?.name
        }
        return (state.mentions.notifiedUsers(of: post) + remote).contains(name)
            || state.limited.audience(of: post).contains(name)
            || state.parent(of: post)?.author == name
    }

    /// Whether a stored reply may appear below its parent. Programs can write any reply, so the rule is checked again. A private message is always
    /// allowed, and the followers of a remote author are known only if they are local.
    func permission(ofReply reply: TupleID, to post: TupleID) -> Permission {
        guard let rule = state.details(of: post)?.replyRule, let name = state.author(ofPost: reply),
            let author = state.author(ofPost: post),
            state.limited.visibility(of: reply) != .direct
        else { return .given }
        if let approval = approval(of: .reply, reply, by: author) { return approval.isEmpty ? .refused : .given }
        if name.isRemote, !author.isRemote || rule != InteractionRule(automatic: .nobody) { return .given }
        if let given = state.details(of: reply)?.replySeal, given == seal(ofReplyTo: post, by: name) { return .given }
        return permission(toReplyTo: post, for: name)
    }

    /// See `Approval.id`; nil if the author has not responded.
    package func approval(of interaction: Interaction, _ post: TupleID, by author: AccountName) -> String? {
        key(of: interaction, post, by: author).flatMap { state.federation.approval(for: $0) }
    }

    /// Nil unless the post quotes or replies to this author.
    package func key(of interaction: Interaction, _ post: TupleID, by author: AccountName) -> Approval.Key? {
        guard let target = interaction == .quote ? state.quoted(by: post) : state.parent(of: post)?.post,
            state.author(ofPost: target) == author
        else { return nil }
        return .init(interaction: interaction, post: post, target: target, author: author)
    }

    /// See `PostDetails.replySeal`.
    package func seal(ofReplyTo post: TupleID, by name: AccountName) -> UInt64? { state.seal("reply \(post) \(name)") }
}

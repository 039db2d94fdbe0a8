import Sodium
import Federation
import TupleSpace

/// Decides who may reply to a post.
extension BlogIndex.State {
    enum Permission {
        case given, needsApproval, refused
    }

    func permission(by rule: InteractionRule, of author: AccountName, for name: AccountName) -> Permission {
        func isIn(_ group: QuotePolicy) -> Bool {
            group == .everybody || group == .followers && followers[author]?[name] != nil
        }
        return name == author || isIn(rule.automatic)
            ? .given : author.isRemote && isIn(rule.manual) ? .needsApproval : .refused
    }

    /// The people whom a post mentions or replies to may always reply.
    func permission(toReplyTo post: TupleID, for name: AccountName) -> Permission {
        guard let rule = details(of: post)?.replyRule, let author = author(ofPost: post) else { return .given }
        let remote = (federation.mentions[post] ?? []).compactMap { federation.account(handle: $0)?.name }
        let isNamed =
            (mentions(of: post) + remote).contains(name) || limited.audiences[post]?.contains(name) == true
            || parent(of: post)?.author == name
        return isNamed ? .given : permission(by: rule, of: author, for: name)
    }

    /// Whether a stored reply may appear below its parent. Programs can write any reply, so the rule is checked again. A private message is always
    /// allowed, and the followers of a remote author are known only if they are local.
    func permission(ofReply reply: TupleID, to post: TupleID) -> Permission {
        guard let rule = details(of: post)?.replyRule, let name = author(ofPost: reply),
            let author = author(ofPost: post),
            limited.visibility(of: reply) != .direct
        else { return .given }
        if name.isRemote, !author.isRemote || rule != InteractionRule(automatic: .nobody) { return .given }
        if let approval = approval(of: .reply, reply, by: author) { return approval.isEmpty ? .refused : .given }
        if let given = details(of: reply)?.replySeal, given == seal(ofReplyTo: post, by: name) { return .given }
        return permission(toReplyTo: post, for: name)
    }

    /// See `Approval.id`; nil if the author has not responded.
    func approval(of interaction: Interaction, _ post: TupleID, by author: AccountName) -> String? {
        key(of: interaction, post, by: author).flatMap { federation.approvals[$0] }
    }

    /// Nil unless the post quotes or replies to this author.
    func key(of interaction: Interaction, _ post: TupleID, by author: AccountName) -> Approval.Key? {
        guard let target = interaction == .quote ? quoted(by: post) : parent(of: post)?.post,
            self.author(ofPost: target) == author
        else { return nil }
        return .init(interaction: interaction, post: post, target: target, author: author)
    }

    /// See `PostDetails.replySeal`.
    func seal(ofReplyTo post: TupleID, by name: AccountName) -> UInt64? { seal("reply \(post) \(name)") }

    /// A number that only servers can compute.
    func seal(_ text: String) -> UInt64? {
        settings.secret.map {
            SHA256.authenticationCode(of: Array(text.utf8), key: $0).prefix(7).reduce(UInt64(0)) {
                $0 << 8 | UInt64($1)
            }
        }
    }
}

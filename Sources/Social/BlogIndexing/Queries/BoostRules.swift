import BlogModel
import Federation
import TupleSpace

/// Decides who may boost a remote post. Programs and other instances can write any boost, so readers check it again.
package struct BoostRules {
    let state: BlogIndex.State

    /// - Parameter boost: the id of a stored boost, to which the author may have responded.
    package func permission(toBoost post: TupleID, for name: AccountName, _ boost: TupleID?) -> ReplyRules.Permission {
        guard let rule = state.limited.details(of: post)?.boostRule, let author = state.author(ofPost: post) else {
            return .given
        }
        if let boost, let approval = state.federation.approval(for: .boost(boost, of: post, author)) {
            return approval.isEmpty ? .refused : .given
        }
        // The author's followers are known only if they are local.
        if name.isRemote, rule.automatic == .followers { return .given }
        if rule.allowsMentioned, state.replyRules.isNamed(name, by: post) { return .given }
        if name.isRemote, name != author, rule.manual == .followers { return .needsApproval }
        return state.replyRules.permission(by: rule, of: author, for: name)
    }
}

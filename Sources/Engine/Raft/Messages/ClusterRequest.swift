/// A request of an operator to the cluster. Any server accepts it, and forwards it to the leader.
public enum ClusterRequest: Equatable, Sendable {
    /// Changes members, either with all changes or with none. Changes without effect count as done, so the request may be repeated.
    case change([MemberChange])
    /// Transfers leadership to this voter; nil chooses the most advanced one.
    case transfer(to: NodeID?)

    /// The maximum number of changes in one request.
    public static let maximumChanges = 64
}

/// The outcome of a request.
public enum ClusterOutcome: Equatable, Sendable {
    /// The members are as requested. The configuration committed at this index, or an earlier one, contains the changes, and no change is in progress.
    case changed(LogIndex)
    /// This member is leader in this term.
    case transferred(to: NodeID, Term)
    /// The request was certainly not done. The code, in kebab-case, is for programs, and the sentence is for people.
    case refused(code: String, sentence: String)
    /// The request may have been done, or may still be done. The list of members shows it, and the request may be repeated.
    case unknown(String)
}

/// Why a proposal was refused. It was certainly not done.
public enum ProposalRefusal: Error, Equatable, Sendable {
    case notLeader(known: NodeID?)
    /// The uncommitted entries have more than `Settings.maximumUncommittedBytes`.
    case busy
    /// Leadership is being transferred to this member, which will take proposals in a moment.
    case transferring(to: NodeID)
}

/// Why leadership was not transferred. Nothing has changed.
public enum TransferRefusal: Error, Equatable, Sendable {
    case notLeader(known: NodeID?)
    case unknownMember(NodeID)
    /// This member is not a voter, so it cannot lead.
    case notVoter(NodeID)
    /// No other voter has been heard recently, so nobody can take over.
    case nobodyElse
    case inFlight(to: NodeID)
}

/// Why the members were not changed. Nothing has changed.
public enum ChangeRefusal: Error, Equatable, Sendable {
    case notLeader(known: NodeID?)
    /// The leader has not yet committed an entry of its own term (scenario 17). Try again in a moment.
    case notReady
    /// Another change, appended here, is not yet complete.
    case inFlight(LogIndex)
    case transferring(to: NodeID)
    case noChanges
    /// The members are already as requested.
    case nothingToDo
    case unknownMember(NodeID)
    case alreadyMember(NodeID)
    /// Two changes in one call contradict each other for this member.
    case repeated(NodeID)
    case nameTaken(String)
    case addressTaken(String)
    /// A member's record is invalid. The sentence names the field, the value and the limit.
    case invalid(NodeID, String)
    /// The cluster would be left without a voter.
    case noVoterLeft
    /// Too many of the new voters have not been heard recently. The change could neither be completed nor undone.
    case noMajority(unheard: [NodeID])
    /// There would be more than `Configuration.maximumMembers`, or more than `maximumVoters`, including learners that will be promoted.
    case tooMany(Int, limit: Int)
}

/// Why a server refuses another one's request for a pre-vote, a vote or an append. Responses do not contain it.
package enum PeerRefusal: Equatable, Sendable {
    /// The request's term is too old for this server's term.
    case term(Term)
    case leads
    /// This server has just heard a leader. Nil if it cannot rule that out, as after a start.
    case hearsLeader(NodeID?)
    /// This server knows another leader of the same term.
    case follows(NodeID)
    case damaged
    /// Only a mutation refuses for this reason.
    case notVoter
    case storesVote
    case voted(NodeID)
    /// This server's log, which ends with this entry, is more up to date than the candidate's.
    case newerLog(LogIndex, Term)
    case noEntry(LogIndex, last: LogIndex)
    /// The entry before the new ones has this term here, and another one in the leader's log.
    case otherEntry(LogIndex, Term)
}

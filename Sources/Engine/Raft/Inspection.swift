/// The inner state of a node, which recordings of the simulator show to students. Nothing here changes the node.
extension Node {
    package var vote: NodeID? { hardState.vote }

    /// The voters that have agreed in this server's latest pre-vote or election.
    package var supporters: [NodeID] { voters.all.filter(ballots.hasGranted) }

    /// When this server stops waiting for a leader, and the longest timeout in milliseconds. Nil if it leads, or may not stand for election.
    package var electionTimer: (deadline: MonotonicTime, longest: UInt64)? {
        role != .leader && mayStand ? (electionDeadline, longestElectionTimeout) : nil
    }

    /// If false, this server's pre-vote requests only ask for the present members.
    package var mayStand: Bool { mayCampaign && mayGiveVote }

    /// The leader's nextIndex and matchIndex for each other member (Raft paper, figure 2).
    package var followerIndices: [(id: NodeID, next: LogIndex, match: LogIndex)] {
        progress.map { ($0.id, $0.next, $0.match) }
    }

    /// Why this node would refuse a request for a pre-vote, a vote or an append if it arrived now. Nil if it would agree.
    package func refusal(of message: Message) -> (reason: PeerRefusal, isSilent: Bool)? {
        var (node, unused) = (self, Effects())
        node.noteSignOfLife(from: message.from, in: message.term)
        switch message.body {
        case .preVoteRequest(let request):
            return node.refusal(ofPreVote: request, for: message.term).map { ($0, false) }
        case .voteRequest(let request):
            if message.term < term { return (.term(term), false) }
            if ignores(request) { return (role == .leader ? .leads : .hearsLeader(leader), true) }
            if message.term > term { node.becomeFollower(of: message.term, leader: nil, into: &unused) }
            return node.refusal(ofVote: request, for: message.from).map { ($0, false) }
        case .appendRequest(let request):
            if message.term < term { return (.term(term), false) }
            if message.term == term, let leader, leader != message.from {
                return (role == .leader ? .leads : .follows(leader), true)
            }
            let index = request.previousIndex
            if agrees(at: index, request.previousTerm) { return nil }
            return (log.term(at: index).map { .otherEntry(index, $0) } ?? .noEntry(index, last: log.last), false)
        default: return nil
        }
    }
}

/// Linearizable reads without log entries (dissertation 6.4). The leader notes its commit index, and confirms by a round of requests that it is still
/// leader. The read may run once that index is applied.
struct LeaderReads: Sendable {
    struct Request: Sendable, Equatable {
        /// The follower that asked; nil for this server's own reads.
        var origin: NodeID?
        var context: UInt64
    }

    /// The latest round, which is part of every append request.
    var round: UInt64 = 0
    /// The reads that this round confirms, and the index that must be applied before them.
    var out: [Request] = []
    var index = LogIndex.zero
    /// Reads that came during a round. That round cannot confirm them, so they share the next one.
    var waiting: [Request] = []
    /// See `commitAlone`.
    var hasCommittedAlone = false
}

/// The reads of a follower. It asks the leader for the index (dissertation 6.4, end), with one request for all reads that came before.
struct FollowerReads: Sendable {
    /// The id of the present request. It starts at a random number, so that an answer to an earlier process of this server does not match.
    var token: UInt64
    var out: [UInt64] = []
    var waiting: [UInt64] = []
    var failsAt = MonotonicTime.zero
    var repeatsAt = MonotonicTime.zero
}

extension Node {
    mutating func read(_ context: UInt64, into effects: inout Effects) {
        if role == .leader {
            timing.usedAt = now
            leaderReads.waiting.append(LeaderReads.Request(origin: nil, context: context))
            lead(into: &effects)
        } else if leader != nil {
            followerReads.waiting.append(context)
            forwardReads(into: &effects)
        } else {
            effects.failedReads.append(context)
        }
    }

    // MARK: The leader's side

    mutating func readForPeer(_ peer: NodeID, context: UInt64, into effects: inout Effects) {
        guard role == .leader else {
            send(.readIndexResponse(context: context, index: nil), to: peer, into: &effects)
            return
        }
        // A follower has one request at a time. A new one replaces the old, and a repetition changes nothing.
        let asked = LeaderReads.Request(origin: peer, context: context)
        guard !leaderReads.out.contains(asked) else { return }
        timing.usedAt = now
        leaderReads.waiting.removeAll { $0.origin == peer }
        leaderReads.waiting.append(asked)
        lead(into: &effects)
    }

    /// Confirms the present round if a majority has answered it, and begins the next if reads wait for it.
    mutating func advanceReads(into effects: inout Effects) {
        while true {
            if !leaderReads.out.isEmpty {
                guard roundIsConfirmed else { return }
                confirmReads(into: &effects)
            }
            guard !leaderReads.waiting.isEmpty else { return }
            if leaseHolds { return leaveReadsToNextTick(into: &effects) }
            guard knowsLatestCommit else { return }
            swap(&leaderReads.out, &leaderReads.waiting)
            leaderReads.index = commit
            leaderReads.round += 1
            for i in progress.indices { progress[i].pushIsDue = true }
        }
    }

    /// Only a tick tells the present time, and so whether the lease still holds.
    private mutating func leaveReadsToNextTick(into effects: inout Effects) {
        if isPlanted(.leaseTrustsOldTime) { confirmByLease(into: &effects) }
    }

    /// Before it has committed an entry of its own term, a leader may not know the latest commit (dissertation 6.4; scenario 8).
    private var knowsLatestCommit: Bool {
        leaderIsCurrent || leaderReads.hasCommittedAlone || isPlanted(.readBeforeOwnTermCommit)
    }

    /// Whether a majority has answered the present round. Answers of other terms never get here (scenario 9).
    private var roundIsConfirmed: Bool {
        if isPlanted(.confirmReadWithoutRound) { return true }
        let missing = isPlanted(.readQuorumMinusOne) ? 1 : 0
        return voters.hasMajority(missing: missing) { voter in
            voter == id || progress.contains { $0.id == voter && $0.readRound >= leaderReads.round }
        }
    }

    private mutating func confirmReads(into effects: inout Effects) {
        confirm(leaderReads.out, at: leaderReads.index, into: &effects)
        leaderReads.out.removeAll(keepingCapacity: true)
    }

    mutating func confirm(_ reads: [LeaderReads.Request], at index: LogIndex, into effects: inout Effects) {
        for asked in reads {
            if let origin = asked.origin {
                send(.readIndexResponse(context: asked.context, index: index), to: origin, into: &effects)
                commitAwaited = max(commitAwaited, index)
            } else {
                effects.confirmedReads.append((asked.context, index))
            }
        }
    }

    mutating func failLeaderReads(into effects: inout Effects) {
        for asked in leaderReads.out + leaderReads.waiting {
            if let origin = asked.origin {
                send(.readIndexResponse(context: asked.context, index: nil), to: origin, into: &effects)
            } else {
                effects.failedReads.append(asked.context)
            }
        }
        leaderReads = LeaderReads()
    }

    // MARK: The follower's side

    private mutating func forwardReads(into effects: inout Effects) {
        guard followerReads.out.isEmpty, !followerReads.waiting.isEmpty, let leader else { return }
        swap(&followerReads.out, &followerReads.waiting)
        followerReads.token &+= 1
        followerReads.failsAt = now.advanced(byMilliseconds: leastElectionTimeout)
        followerReads.repeatsAt = now.advanced(byMilliseconds: questionInterval)
        send(.readIndexRequest(context: followerReads.token), to: leader, into: &effects)
    }

    mutating func finishForwardedReads(
        from sender: NodeID, token: UInt64, index: LogIndex?, into effects: inout Effects
    ) {
        guard sender == leader, token == followerReads.token, !followerReads.out.isEmpty else { return }
        if let index {
            for context in followerReads.out { effects.confirmedReads.append((context, index)) }
        } else {
            effects.failedReads.append(contentsOf: followerReads.out)
        }
        followerReads.out.removeAll(keepingCapacity: true)
        forwardReads(into: &effects)
    }

    /// The interval for repeating a request. It is that of heartbeats, so that an answer can arrive before the next request.
    private var questionInterval: UInt64 {
        timing.announced.map { $0 / Timing.heartbeatsInTimeout } ?? settings.heartbeatMilliseconds
    }

    /// Repeats a request, which may have been lost, and gives it up in the end.
    mutating func tickFollowerReads(into effects: inout Effects) {
        guard !followerReads.out.isEmpty, let leader else { return }
        if now >= followerReads.failsAt {
            effects.failedReads.append(contentsOf: followerReads.out)
            followerReads.out.removeAll(keepingCapacity: true)
            forwardReads(into: &effects)
        } else if now >= followerReads.repeatsAt {
            followerReads.repeatsAt = now.advanced(byMilliseconds: questionInterval)
            send(.readIndexRequest(context: followerReads.token), to: leader, into: &effects)
        }
    }

    mutating func failForwardedReads(into effects: inout Effects) {
        effects.failedReads.append(contentsOf: followerReads.out)
        effects.failedReads.append(contentsOf: followerReads.waiting)
        followerReads.out.removeAll(keepingCapacity: true)
        followerReads.waiting.removeAll(keepingCapacity: true)
    }
}

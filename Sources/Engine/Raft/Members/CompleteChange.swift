/// Steps that a leader takes without a request, even to complete the change of an earlier leader. So no change of members stays half done.
extension Node {
    /// Called by `lead` while `membership.isDue`.
    mutating func lookAfterMembers(into effects: inout Effects) {
        tellFormerMembers(into: &effects)
        let limit = minimumElectionTimeout
        for i in progress.indices where progress[i].catchUp != nil {
            let match = progress[i].match
            progress[i].catchUp?.advance(match: match, last: log.last, now: now, limit: limit)
        }
        takeNextStep(into: &effects)
        guard role == .leader else { return }
        membership.isDue =
            !isSettled || !membership.formerMembers.isEmpty || !configuration.voters.contains(id)
            || configuration.featureLevel < settings.supportedFeatureLevel
            || progress.contains { $0.catchUp != nil }
    }

    /// Appends at most one entry at a time. It does nothing during a transfer of leadership, or before the leader knows what is committed.
    private mutating func takeNextStep(into effects: inout Effects) {
        let latest = log.latestConfiguration
        guard leaderIsCurrent, transferee == nil, latest.index <= commit else { return }
        if latest.configuration.isJoint {
            leaveJoint(latest, into: &effects)
        } else if latest.configuration[id]?.role != .voter {
            resign(into: &effects)
        } else if levelOfAll > latest.configuration.featureLevel {
            var next = latest.configuration
            next.featureLevel = levelOfAll
            appendSound(next, into: &effects)
        } else {
            promote(into: &effects)
        }
    }

    /// Dissertation 4.3: once the joint configuration is committed, neither the old voters nor the new can decide alone. Then the leader, which may
    /// be a later one (scenario 18), appends the final configuration.
    private mutating func leaveJoint(_ joint: PlacedConfiguration, into effects: inout Effects) {
        if isPlanted(.onlyBeginnerLeaves), membership.begunHere != joint.index { return }
        appendSound(joint.configuration.withoutOutgoing, into: &effects)
    }

    /// A leader that is no longer a voter has managed the change without counting itself. Now that the configuration without it is committed, it
    /// steps down (dissertation 4.2.2). It tells all members that the configuration is committed, and tells the most advanced voter to stand at once,
    /// so that nobody has to wait for an election timeout.
    private mutating func resign(into effects: inout Effects) {
        guard !isPlanted(.removedLeadsOn) else { return }
        for i in progress.indices {
            progress[i].pushIsDue = true
            sendWhatIsDue(to: i, into: &effects)
        }
        let heirs = progress.filter { configuration[$0.id]?.role == .voter && isHeard($0) }
        if let heir = heirs.max(by: { ($0.match, $1.id) < ($1.match, $0.id) }), heir.match >= commit {
            send(.timeoutNow, to: heir.id, into: &effects)
        }
        becomeFollower(of: term, leader: nil, into: &effects)
    }

    /// The highest feature level that all members support. A member that this leader has not heard counts with the level of the first release.
    /// Otherwise a new cluster whose third server died at once would stay at level 1, where leaders of that release refuse most commands, even those
    /// that are in the log already.
    private var levelOfAll: UInt32 {
        var level = settings.supportedFeatureLevel
        for member in configuration.members where member.id != id {
            let said = progress.first { $0.id == member.id }?.featureLevel ?? 0
            if said == 0, isPlanted(.levelRaisedUnheard) { continue }
            level = min(level, said > 0 ? said : Configuration.releasedFeatureLevel)
        }
        return level
    }

    /// Makes all learners that have caught up voters, in one change.
    private mutating func promote(into effects: inout Effects) {
        let caughtUp = progress.filter { peer in
            guard let catchUp = peer.catchUp else { return false }
            if isPlanted(.promotedBehind) { return true }
            return catchUp.isCaughtUp && isHeard(peer) && peer.featureLevel >= configuration.featureLevel
        }
        guard !caughtUp.isEmpty else { return }
        var target = configuration
        var room = Configuration.maximumVoters - target.voters.count
        for i in target.members.indices where room > 0 && caughtUp.contains(where: { $0.id == target.members[i].id }) {
            target.members[i].role = .voter
            target.members[i].promoteWhenCaughtUp = false
            room -= 1
        }
        guard target != configuration else { return }
        membership.begunHere = log.last.next
        appendSound(configuration.step(towards: target), into: &effects)
    }

    /// Appends a configuration if it is sound. It may derive from the first one, which nobody checked, and followers would refuse an unsound one.
    private mutating func appendSound(_ next: Configuration, into effects: inout Effects) {
        guard next.isSound else { return }
        _ = appendConfiguration(next, into: &effects)
    }

    /// Goes on sending the log to a removed member until it knows of its removal, or for `departureMilliseconds`. The member knows once it has
    /// acknowledged the configuration without it, in answer to a request that was sent after that configuration was committed.
    private mutating func tellFormerMembers(into effects: inout Effects) {
        guard !membership.formerMembers.isEmpty else { return }
        dropFormerMembers(into: &effects) { former, peer in
            guard let committedAt = former.committedAt, let peer else { return false }
            return peer.match >= former.index && peer.acceptedSentAt > committedAt.nanoseconds
        }
    }
}

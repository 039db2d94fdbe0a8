/// Changes of members on request.
extension Node {
    /// Begins a change of members. It appends one configuration entry, which is in force from now on. If the voters change, the configuration is
    /// joint, and the leader appends the final one as soon as the joint one is committed (dissertation 4.3). So the change is complete once a
    /// configuration that is not joint is committed at the returned index or later. If another leader's entry replaces this one, nothing was changed.
    ///
    /// Either all changes are made, or none. The call may be repeated: it throws `ChangeRefusal.nothingToDo` if nothing has to change. A leader can
    /// remove itself. It completes the change, hands over, and steps down.
    /// - Parameter changes: the changes, at most one for each aspect of each member.
    /// - Returns: the log index and the term of the new configuration.
    /// - Throws: why nothing was changed.
    @discardableResult
    public mutating func change(
        _ changes: [MemberChange], into effects: inout Effects
    ) throws(ChangeRefusal) -> (index: LogIndex, term: Term) {
        guard role == .leader else { throw .notLeader(known: leader) }
        guard !changes.isEmpty else { throw .noChanges }
        if let transferee { throw .transferring(to: transferee) }
        guard knowsFateOfEarlierChanges else { throw .notReady }
        let latest = log.latestConfiguration
        guard isOnlyChange else { throw .inFlight(latest.index) }
        let present = latest.configuration.withoutOutgoing
        let target = try ConfigurationEdit.apply(changes, to: present)
        let next = present.step(towards: target)
        if next.isJoint { try checkMajorityIsHere(next) }
        let term = term
        let index = appendConfiguration(firstStep(next, towards: target), into: &effects)
        if next.isJoint { membership.begunHere = index }
        lead(into: &effects)
        return (index, term)
    }

    /// Until a leader has committed an entry in its own term, it does not know whether an older leader's change was committed. With changes of
    /// single voters, that could create two disjoint majorities (scenario 17). With joint ones, the leader still has to know whether a
    /// configuration is final or may yet be dropped.
    private var knowsFateOfEarlierChanges: Bool { leaderIsCurrent || isPlanted(.changeBeforeOwnTermCommit) }

    /// One change at a time (dissertation 4.1): the next one would start from a configuration that may yet be dropped.
    private var isOnlyChange: Bool { isSettled || isPlanted(.changesOverlap) }

    /// A change of voters goes through a joint configuration (dissertation 4.3).
    private func firstStep(_ joint: Configuration, towards target: Configuration) -> Configuration {
        isPlanted(.oneStepChanges) ? target : joint
    }

    /// Whether no change is in progress: the latest configuration is committed and not joint.
    var isSettled: Bool {
        let latest = log.latestConfiguration
        return latest.index <= commit && !latest.configuration.isJoint
    }

    /// - Precondition: this server is leader, and `configuration` is sound.
    mutating func appendConfiguration(_ configuration: Configuration, into effects: inout Effects) -> LogIndex {
        let entry = Entry(index: log.last.next, term: term, kind: .configuration, payload: configuration.encoded)
        appendAsLeader(entry, into: &effects)
        return entry.index
    }

    /// Checks that a majority of the new configuration can be reached. It is in force once it is appended, so without a majority the leader could
    /// commit nothing any more. Servers that have the entry would also prevent the election of one that lacks it. New members count as reachable,
    /// because the leader cannot have heard them yet.
    private func checkMajorityIsHere(_ next: Configuration) throws(ChangeRefusal) {
        func isHere(_ voter: NodeID) -> Bool {
            voter == id || configuration[voter] == nil || progress.contains { $0.id == voter && isHeard($0) }
        }
        let voters = VoterSets(next)
        if voters.hasMajority({ isHere($0) }) || isPlanted(.changesOutOfReach) { return }
        throw .noMajority(unheard: voters.all.filter { !isHere($0) })
    }
}

extension Configuration {
    /// The feature level for members with IPv6 addresses. Servers of lower levels could not connect to them.
    static let version6FeatureLevel: UInt32 = 6
}

/// A server's knowledge of members apart from the configurations in its log. It is lost in a crash.
struct Membership: Sendable {
    /// A member that the latest configuration has removed, and that may not know this yet.
    struct FormerMember: Sendable, Equatable {
        var member: Member
        /// The index of the configuration that removed the member.
        var index: LogIndex
        /// When this server learned that the removal is committed.
        var committedAt: MonotonicTime?
    }

    /// Ascending by id.
    var formerMembers: [FormerMember] = []
    /// A committed configuration from a peer that is newer than any committed one in the log. It never counts for majorities. But it tells a server
    /// that was away how to reach the members, and whether it is still one.
    var learnt: PlacedConfiguration?
    /// The index of the newest committed configuration that includes this server.
    var memberAt: LogIndex?
    var isRemoved = false

    // Leadership.

    /// Whether the leader may have to act on members by itself. `lead` checks this in every step.
    var isDue = false
    /// The index of the joint configuration that this leader appended, for a mutation.
    var begunHere: LogIndex?

    /// How long to contact a removed member that does not answer, from the commit of its removal. A server can restart within this time. After that,
    /// its requests are in vain, but they harm nobody.
    static let departureMilliseconds: UInt64 = 30_000
}

// MARK: - Public state

extension Node {
    /// The members that this server may have to contact, ascending by id, each with its newest known record. These are the members of its latest
    /// configuration, those of a newer one from a peer, and removed ones that do not know it yet.
    public var reachableMembers: [Member] {
        var result = configuration.members
        func add(_ member: Member, replaces: Bool) {
            if let i = result.firstIndex(where: { $0.id == member.id }) {
                if replaces { result[i] = member }
            } else {
                result.append(member)
            }
        }
        if let learnt = membership.learnt {
            let isNewer = learnt.index > log.latestConfiguration.index
            for member in learnt.configuration.members { add(member, replaces: isNewer) }
        }
        for former in membership.formerMembers { add(former.member, replaces: false) }
        return result.sorted { $0.id < $1.id }
    }

    /// Whether a committed configuration has removed this server. Then it may be stopped for good. To join again, it must be initialised again, with
    /// another id. Never true for a server that has not joined yet.
    public var isRemoved: Bool { membership.isRemoved }

    /// The index of the first committed configuration without this server; nil if its log does not have one.
    public var removedAt: LogIndex? {
        guard let memberAt = membership.memberAt else { return nil }
        return log.configurations.first { $0.index > memberAt && $0.index <= commit }?.index
    }
}

// MARK: - When the configuration changes

extension Node {
    /// Handles a change of the latest configuration. A configuration is in force as soon as it is in the log (dissertation 4.1), and no longer if the
    /// log is truncated before it.
    /// - Parameter old: the latest configuration until now.
    mutating func configurationChanged(from old: PlacedConfiguration, into effects: inout Effects) {
        effects.membersChanged = true
        let latest = log.latestConfiguration
        updateVoters()
        if latest.index > old.index, !isPlanted(.departingNotTold) {
            for member in old.configuration.members where member.id != id && latest.configuration[member.id] == nil {
                membership.formerMembers.removeAll { $0.member.id == member.id }
                membership.formerMembers.append(Membership.FormerMember(member: member, index: latest.index))
            }
        }
        membership.formerMembers.removeAll { latest.configuration[$0.member.id] != nil || $0.index > latest.index }
        if membership.formerMembers.count > Configuration.maximumMembers {
            membership.formerMembers.removeFirst(membership.formerMembers.count - Configuration.maximumMembers)
        }
        membership.formerMembers.sort { $0.member.id < $1.member.id }
        guard role == .leader else { return }
        membership.isDue = true
        updateProgress()
    }

    /// Makes sure that every server to which the leader replicates has a `Progress`, ascending by id.
    mutating func updateProgress() {
        let members = configuration.members
        let former = membership.formerMembers.map(\.member)
        progress.removeAll { peer in
            !members.contains { $0.id == peer.id } && !former.contains { $0.id == peer.id }
        }
        for member in members + former
        where member.id != id && !progress.contains(where: { $0.id == member.id }) {
            var peer = Progress(id: member.id, next: log.last.next, now: now)
            peer.pushIsDue = true  // the answer tells what the peer has
            progress.append(peer)
        }
        progress.sort { $0.id < $1.id }
        for i in progress.indices {
            let isAwaited = members.contains {
                $0.id == progress[i].id && $0.role == .learner && $0.promoteWhenCaughtUp
            }
            if !isAwaited {
                progress[i].catchUp = nil
            } else if progress[i].catchUp == nil {
                progress[i].catchUp = CatchUp(last: log.last, now: now)
            }
        }
    }

    /// The latest configuration in the log decides who votes, whether or not it is committed (dissertation 4.1).
    mutating func updateVoters() { voters = plantedVoters ?? VoterSets(configuration) }

    /// The wrong voters of a planted fault; nil without one.
    private var plantedVoters: VoterSets? {
        if isPlanted(.staleVoters), role == .leader { return voters }
        if isPlanted(.learnersCount) {
            return VoterSets([configuration.members.filter { $0.role != .leaving }.map(\.id)])
        }
        if isPlanted(.jointCountsNewVotersOnly) { return VoterSets([configuration.voters]) }
        return isPlanted(.configurationInForceWhenCommitted)
            ? VoterSets(log.configuration(at: commit).configuration) : nil
    }

    /// Handles that a configuration was committed, or came with a snapshot.
    mutating func configurationCommitted(into effects: inout Effects) {
        for i in membership.formerMembers.indices where membership.formerMembers[i].index <= commit {
            membership.formerMembers[i].committedAt = membership.formerMembers[i].committedAt ?? now
        }
        if isPlanted(.configurationInForceWhenCommitted) { updateVoters() }
        membership.isDue = true
        if let learnt = membership.learnt, learnt.index <= log.configuration(at: commit).index {
            membership.learnt = nil
            effects.membersChanged = true
        }
        updateRemoved(into: &effects)
    }

    mutating func updateRemoved(into effects: inout Effects) {
        for placed in log.configurations where placed.index <= commit { noteMembership(placed) }
        if let learnt = membership.learnt { noteMembership(learnt) }
        let newest = newestCommitted
        let isRemoved = membership.memberAt.map { newest.index > $0 } ?? false
        guard isRemoved != membership.isRemoved else { return }
        membership.isRemoved = isRemoved
        effects.membersChanged = true
    }

    private mutating func noteMembership(_ placed: PlacedConfiguration) {
        guard placed.configuration[id] != nil else { return }
        membership.memberAt = max(membership.memberAt ?? .zero, placed.index)
    }
}

// MARK: - Configurations from peers

extension Node {
    /// The newest configuration that is certainly committed, in this server's log or not.
    var newestCommitted: PlacedConfiguration { membership.learnt ?? log.configuration(at: commit) }

    /// The newest committed configuration, to tell a server whose own is at `index`; nil if it is not newer.
    func newerConfiguration(than index: LogIndex) -> PlacedConfiguration? {
        let newest = newestCommitted
        return newest.index > index ? newest : nil
    }

    /// Takes note of a committed configuration from a peer. Peers are authenticated, so this server trusts them enough to contact the members, and to
    /// learn of its own removal. But only configurations in the log count for votes.
    mutating func learn(_ placed: PlacedConfiguration, into effects: inout Effects) {
        guard placed.index > newestCommitted.index, placed.index.rawValue < Message.limit, placed.configuration.isSound
        else { return }
        membership.learnt = placed
        effects.membersChanged = true
        updateRemoved(into: &effects)
    }

    /// Whether this server may stand for election. One that is no voter, or knows of its removal, could only disturb (dissertation 4.2.3).
    var mayCampaign: Bool {
        if isPlanted(.removedCampaigns) { return true }
        return !membership.isRemoved && (voters.contains(id) || isStillNeeded)
    }

    /// Whether this server must stand for election although its latest configuration removes it. Perhaps no other log has that configuration. Then
    /// the others need this server's vote, but do not get it, because its log is longer. So it stands itself until that configuration is committed,
    /// without counting itself (dissertation 4.2.2).
    private var isStillNeeded: Bool {
        let placed = log.configurations
        guard let latest = placed.last, latest.index > commit, let before = placed.dropLast().last else { return false }
        return VoterSets(before.configuration).contains(id)
    }

    /// Gives up removed members that do not answer after a while.
    mutating func forgetFormerMembers(into effects: inout Effects) {
        let limit = Membership.departureMilliseconds * 1_000_000
        let now = now
        dropFormerMembers(into: &effects) { former, _ in
            former.committedAt.map { now.since($0) >= limit } ?? false
        }
    }

    /// - Parameter isDone: decides for each former member. It gets the leader's progress for that member, if this server is leader.
    mutating func dropFormerMembers(
        into effects: inout Effects, where isDone: (Membership.FormerMember, Progress?) -> Bool
    ) {
        let before = membership.formerMembers.count
        let progress = progress
        membership.formerMembers.removeAll { former in
            isDone(former, progress.first { $0.id == former.member.id })
        }
        guard membership.formerMembers.count != before else { return }
        effects.membersChanged = true
        if role == .leader { updateProgress() }
    }
}

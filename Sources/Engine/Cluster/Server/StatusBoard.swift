import Blobs
import ClusterStatus
import PeerTransport
import PluralNouns
import Raft
import Replica
import Synchronization
import TupleSpace

/// The replica thread publishes the server's status here, and all other threads read it.
final class StatusBoard: Sendable {
    static let retainedEvents = 100

    private let status: Mutex<ServerStatus>
    /// Take this lock after that of `status`.
    private let findings = Mutex(OwnFindings())
    private let activity = Mutex(RecentActivity())
    private let meters: Meters
    private let clock: ClusterClock
    private let startedAt = MonotonicTime.current

    init(_ status: ServerStatus, meters: Meters, clock: ClusterClock) {
        self.status = Mutex(status)
        self.meters = meters
        self.clock = clock
        note(problems: [CheckName.started.failure("this server is starting")])
    }

    var clusterID: ClusterID { status.withLock { $0.cluster.id } }
    var hasLeader: Bool { status.withLock { $0.cluster.leader != nil } }
    var featureLevel: UInt32? { status.withLock { $0.cluster.featureLevel } }

    var current: ServerStatus {
        var current = status.withLock { $0 }
        let readings = meters.current
        current.sync = readings.sync
        current.isDiskFull = readings.isDiskFull
        if readings.isDiskFull { current.cluster.slowDisks = [] }
        current.snapshotSave = readings.snapshotSave
        current.snapshotFailures = readings.snapshotFailures
        current.blobs = readings.blobs
        current.isCountingBlobs = readings.unreadReferenceLists > 0 || readings.blobs.isCounting
        current.cluster.lostPictures = UInt64(readings.blobs.lost)
        for i in current.cluster.members.indices {
            let id = current.cluster.members[i].id
            current.cluster.members[i].missingPictures = readings.blobs.lacking[id]
            current.cluster.members[i].pictureRoom = readings.blobs.rooms[id]
        }
        current.blobBytes = readings.blobs.bytes
        current.cluster.time = clock.now
        current.cluster.clockCorrections = clock.corrections
        current.cluster.commitLatency = current.commitLatency.percentiles
        current.cluster.durableLatency = current.sync.percentiles
        return current
    }

    /// - Returns: the report for the other servers.
    func publish(
        _ replica: Replica, _ clients: ClientListener.Counters, _ transport: TransportStatistics, joining: [Member],
        malformedMessages: UInt64, applyLatency: Histogram
    ) -> ServerReport {
        let dropped = DropReason.allCases.map { ($0, transport.dropped($0)) }
        let node = replica.status
        let members = members(replica)
        let consensus = replica.consensus
        let lastTerms = (0..<min(node.last.rawValue, UInt64(ClusterStatus.shownEntries))).compactMap {
            consensus.term(at: LogIndex(node.last.rawValue - $0))
        }
        let seconds = activity.withLock {
            $0.look(changes: replica.counters.appliedChanges, latency: replica.counters.commitLatency, at: .current)
            return $0.seconds
        }
        return status.withLock { status in
            status.cluster.members = members
            status.cluster.leader = status.name(of: node.leader)
            status.cluster.isCutOff = replica.isCutOff
            status.cluster.slowDisks = replica.slowDisks.compactMap(status.name).sorted()
            status.cluster.compare(leader: node.leader)
            status.cluster.isTimeCertain = replica.clocksAgree
            status.cluster.joining = joining.map { MemberStatus($0) }
            status.cluster.lastTerms = lastTerms
            status.cluster.recentSeconds = seconds
            status.cluster.tuples = replica.machine.tupleCount
            status.cluster.waiters = replica.machine.waiterCount
            status.cluster.sessions = replica.machine.sessionCount
            status.memoryUse = replica.machine.memoryUse
            status.memoryLimit = replica.machine.memoryLimit
            (status.diskUse, status.diskLimit) = (replica.machine.diskUse, replica.machine.effectiveDiskLimit)
            (status.movableBytes, status.tuplesInFile) = (replica.machine.movableBytes, replica.machine.tuplesInFile)
            status.longEntries = replica.counters.longEntries
            status.role = node.role
            status.term = node.term
            status.leader = node.leader
            status.commit = node.commit
            status.applied = replica.appliedIndex
            status.last = node.last
            status.first = node.first
            status.durable = node.durable
            status.snapshot = replica.newestSnapshotIndex
            status.watches = replica.watchCount
            status.subscriptions = replica.subscriptionCount
            status.held = replica.machine.heldCount
            status.pendingCommands = replica.pendingCommandCount
            status.clientConnections = clients.connections
            status.clientRequests = clients.requests
            status.malformedFrames = clients.malformed + malformedMessages
            status.droppedReplies = clients.droppedReplies
            status.proposalsFailed = replica.counters.failedCommands
            status.proposalsRefused = replica.counters.refusedCommands
            status.commitDelayNanoseconds = replica.commitDelay
            status.overload = replica.overloadCause
            status.commitLatency = replica.counters.commitLatency
            status.applyLatency = applyLatency
            status.mayVote = replica.mayVote
            status.lacksState = replica.lacksState
            status.isLearner = replica.isLearner
            status.isRemoved = replica.isRemoved
            status.cluster.featureLevel = replica.featureLevel
            status.electionTimeoutMilliseconds = node.electionTimeoutMilliseconds
            status.snapshotBytesSent = replica.counters.snapshotBytesSent
            status.transfers = replica.counters.transfersBegun
            status.transfersFailed = replica.counters.transfersFailed
            status.refusedMessages = replica.counters.refusedMessages
            status.droppedFrames = dropped
            status.certificateExpires = transport.certificateExpires
            status.timeBehindLeader = .nanoseconds(replica.timeBehindLeader)
            status.timeUnheardByLeader = .nanoseconds(replica.timeUnheardByLeader)
            status.cluster.memoryShare = SiteCondition.share(status.memoryUse, of: status.memoryLimit)
            status.cluster.postShare = SiteCondition.share(status.diskUse, of: status.diskLimit)
            return findings.withLock { $0.enter(into: &status) }
        }
    }

    /// A server that is silent for longer counts as not reachable. This is longer than any election time-out.
    private static let reachableWithinMilliseconds: UInt64 = 1_000
    /// After this server's start, the others need some seconds to connect to it. Until then, they count as reachable.
    private static let connectsWithinMilliseconds: UInt64 = 5_000

    /// - Parameters:
    ///   - silence: milliseconds since the member's last message, or nil if this server has not heard it yet.
    ///   - uptime: milliseconds since the start of this server.
    static func isReachable(silence: UInt64?, uptime: UInt64) -> Bool {
        silence.map { $0 < reachableWithinMilliseconds } ?? (uptime < connectsWithinMilliseconds)
    }

    private func members(_ replica: Replica) -> [MemberStatus] {
        let (node, statuses) = (replica.status, replica.peerStatuses)
        let uptime = MonotonicTime.current.since(startedAt) / 1_000_000
        return replica.configuration.members.sorted { $0.name < $1.name }.map { member in
            var shown = MemberStatus(member)
            shown.clock = replica.clockDeviation(of: member.id).map(ClockDeviation.init)
            if member.id == replica.id {
                shown.role = .init(node.role, of: member)
                shown.isReachable = true
                shown.silentMilliseconds = 0
                shown.version = replica.settings.version
                shown.term = node.term
                shown.commitIndex = node.commit
                shown.appliedIndex = replica.appliedIndex
                shown.lastIndex = node.last
                shown.durableIndex = node.durable
                shown.matchIndex = node.role == .leader ? node.durable : nil
                return shown
            }
            let progress = node.peers.first { $0.id == member.id }
            shown.matchIndex = progress?.match
            let heard = statuses.first { $0.id == member.id }
            let roundTrip = progress?.roundTripNanoseconds ?? heard?.roundTripNanoseconds ?? 0
            shown.roundTripMilliseconds = roundTrip > 0 ? Double(roundTrip) / 1e6 : nil
            shown.isReachable = Self.isReachable(silence: heard?.silentMilliseconds, uptime: uptime)
            guard let heard else { return shown }
            shown.role = .init(heard.status.role, of: member)
            shown.silentMilliseconds = heard.silentMilliseconds
            shown.version = heard.status.version
            shown.term = heard.status.term
            shown.commitIndex = heard.status.commit
            shown.appliedIndex = heard.status.applied
            shown.lastIndex = heard.status.last
            if shown.isReachable { shown.report = heard.status.standing.flatMap { ServerReport(bytes: $0.report) } }
            return shown
        }
    }

    func note(foreignServers names: [String]) { status.withLock { $0.cluster.foreignServers = names } }
    func note(problems: [String]) { note { $0.failedChecks = problems } }
    func note(site: SiteFacts?) { status.withLock { $0.cluster.site = site } }

    func note(_ change: (inout OwnFindings) -> Void) {
        status.withLock { status in
            findings.withLock { findings in
                change(&findings)
                findings.enter(into: &status)
            }
        }
    }
    func note(conditions: [SiteCondition]) { status.withLock { $0.cluster.conditions = conditions } }

    func note(_ text: String, meaning: ClusterStatus.Event.Meaning? = nil) {
        let event = ClusterStatus.Event(millisecondsSince1970: clock.now, text: text, meaning: meaning)
        status.withLock { status in
            status.cluster.events.insert(event, at: 0)
            if status.cluster.events.count > StatusBoard.retainedEvents { status.cluster.events.removeLast() }
        }
    }

    /// Whether a notice would blame slow disks or links for this server's full disk. Consensus cannot tell them apart.
    func isMisleading(_ notice: Notice) -> Bool {
        switch notice {
        case .overloaded, .disksAreSlow, .diskTooSlowToLead: meters.current.isDiskFull
        default: false
        }
    }

    func note(_ notice: Notice) {
        switch notice {
        case .leaderChanged(.some, _): status.withLock { $0.leaderChanges += 1 }
        // Only the log names users and spaces. These notices would also push the cluster's own events off the list.
        case .costlyReader, .costlyCommand, .lastWillsRefused: return
        default: break
        }
        let names = current
        func name(_ id: NodeID) -> String { names.name(of: id) ?? "\(id)" }
        note(notice.text(name), meaning: notice.meaning(name, here: names.cluster.server))
    }
}

extension MemberStatus.Role {
    fileprivate init(_ role: Raft.Role, of member: Member) {
        self =
            switch role {
            case _ where member.role == .learner: .learner
            case .leader: .leader
            case .follower: .follower
            case .candidate, .preCandidate: .candidate
            }
    }
}

extension Histogram {
    fileprivate var percentiles: [ClusterStatus.Percentile] {
        [50.0, 99.0].compactMap { percent in
            quantile(percent / 100).map { .init(percent: percent, milliseconds: Double($0) / 1e6) }
        }
    }
}

extension Notice {
    var level: LogLevel {
        switch self {
        case .snapshotDamaged, .snapshotRefused, .diverged, .transferFailed, .refused, .removed, .forgot, .peerForgot,
            .lost, .clockIsWrong, .overloaded, .disksAreSlow, .diskTooSlowToLead, .linkTooSlowToLead, .nobodyHasState:
            .warning
        case .costlyReader: .warning
        default: .info
        }
    }

    /// - Parameter here: this server's name.
    func meaning(_ name: (NodeID) -> String, here: String) -> ClusterStatus.Event.Meaning? {
        switch self {
        case .leaderChanged(let id?, _): .leads(name(id))
        case .leaderChanged(nil, _): .hasNoLeader
        case .sendingSnapshot(_, let id): .isFarBehind(name(id))
        case .snapshotInstalled: .hasCaughtUp(here)
        case .forgot, .asksForState: .isRepaired(here)
        case .peerForgot(let id, _): .isRepaired(name(id))
        case .joined(let name): .hasJoined(name)
        case .left(let name): .hasLeft(name)
        default: nil
        }
    }

    /// A sentence for the event log.
    func text(_ name: (NodeID) -> String) -> String {
        switch self {
        case .becameLeader(let term): "this server was elected leader of term \(term)"
        case .lostLeadership(let term): "this server is no longer the leader (term \(term))"
        case .leaderChanged(let id?, let term): "\(name(id)) leads in term \(term)"
        case .leaderChanged(nil, let term): "no leader is known in term \(term)"
        case .snapshotTaken(let index): "took a snapshot at log index \(index)"
        case .snapshotInstalled(let index, let from?):
            "caught up by a snapshot at log index \(index) from \(name(from))"
        case .snapshotInstalled(let index, nil): "caught up by a snapshot at log index \(index)"
        case .sendingSnapshot(let index, let to):
            "sends the snapshot at log index \(index) to \(name(to)), which is far behind"
        case .snapshotDamaged(let index):
            "the file of the snapshot at log index \(index) cannot be read or is damaged: a new snapshot will replace it"
        case .snapshotRefused(let index, let by, let reason):
            "\(name(by)) discarded the pieces it received of the snapshot at log index \(index): \(reason)"
        case .costlyCommand(let caller): "\(caller). See docs/administration/limits/programs.md"
        case .lastWillsRefused(let count, let space):
            "last wills could not write \(count) of their tuples, the first in the space \(space): the owner has lost the right or reached a limit. See docs/administration/limits/records.md"
        case .sessionsExpired(let count): "\(count, "silent session ends", "silent sessions end")"
        case .diverged(let id, let index): "the state of \(name(id)) differs at log index \(index)"
        case .configurationChanged(let index): "the members changed at log index \(index)"
        case .joined(let name): "\(name) became a member"
        case .left(let name): "\(name) is no longer a member"
        case .transferring(let to): "hands leadership to \(name(to))"
        case .transferFailed(let to): "\(name(to)) did not take over leadership; this server remains the leader"
        case .asksForLeader(let id):
            "this server is repaired and asks \(name(id)) to lead: it can vote again after an election"
        case .forgot(let had, let has):
            "this server acknowledged entries up to \(had), and its log ends at \(has): its data directory is an older copy of itself."
                + " It does not vote until the other servers have repaired it, which they do by themselves."
                + " Never put one member back from a copy: docs/administration/members.md says how it joins again"
        case .peerForgot(let id, let had):
            "\(name(id)) acknowledged entries up to \(had), and has less: its data directory is an older copy of itself, or was damaged."
                + " It does not vote until it is repaired"
        case .lost(let from, let through):
            "acknowledged entries \(from) to \(through) were lost: the other servers elected a leader that does not have them."
                + " This happens when a member is put back from an older copy of its data directory: see docs/administration/members.md"
        case .clockIsWrong(let id, let ahead, let isCertain):
            "the clock of \(name(id)) is wrong: \(ClockDeviation(aheadMilliseconds: ahead).words)."
                + (isCertain
                    ? " The cluster follows the majority of its servers' clocks."
                    : " Another clock differs, and no majority shows which one is right.")
                + " Set the clock, and have NTP keep it right: see docs/administration/troubleshooting.md"
        case .clockWasSet(let change):
            "this machine's clock was set, or it has slept: the clock is \(ClockDeviation(aheadMilliseconds: change).words) of where it was"
        case .clockIsRight(let id): "the clock of \(name(id)) is right again"
        case .removed(let index?): "this server was removed from the cluster at log index \(index)"
        case .removed(nil): "this server was removed from the cluster"
        case .overloaded(let cause):
            "this server cannot commit in time, and refuses writes with busy: \(cause.text(name))."
                + " See docs/administration/troubleshooting.md"
        case .disksAreSlow(let ids):
            "writes are slow, because they wait for the disk of \(QuorumForesight.list(ids.map(name).sorted()))."
                + " A full disk looks the same: see `starling cluster status` and docs/administration/troubleshooting.md"
        case .diskTooSlowToLead: "this server's disk is slow: a write has waited for it for more than half a second"
        case .linkTooSlowToLead(let successor):
            "this server's link to the others is too slow for the load: it hands leadership to \(name(successor)), whose link is faster"
        case .unfitToLead(let successor): "this server cannot serve yet: it hands leadership to \(name(successor))"
        case .badlyPlacedToLead(let successor, let hearsMore):
            "this server hands leadership to \(name(successor)), which \(hearsMore ? "reaches more servers" : "is much nearer to the others")"
        case .asksForState(let id): "this server has its log, but no usable state: it asks \(name(id)) for a snapshot"
        case .costlyReader(let user):
            "the reads or subscriptions of \(user.isEmpty ? "callers with no token" : "user \(user.debugDescription)") are costly:"
                + " they wait for others, or get busy. See docs/administration/limits/programs.md"
        case .nobodyHasState:
            "this server has its log, but no usable state, and hears no server that can send one. Start or upgrade the other servers."
                + " If none has a sound state, use `starling operator salvage`: see docs/administration/troubleshooting.md"
        case .overloadEnded: "this server commits in time again"
        case .refused(let from, let reason): "a message from \(name(from)) was refused: \(reason)"
        }
    }
}

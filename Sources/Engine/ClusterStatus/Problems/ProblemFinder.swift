import Raft

/// Turns a status, with the servers' reports in it, into problems. This is the only place that judges them.
///
/// An overload is no problem: it ends by itself, and its clients are told.
struct ProblemFinder {
    /// Two servers notice a death at slightly different times. Until this many milliseconds have passed, that is no missing link.
    private static let linkSilence: UInt64 = 3_000
    /// A disk is nearly full if less than both of these is free.
    private static let (leastFreeBytes, leastFreeShare): (UInt64, UInt64) = (1 << 30, 10)
    private static let nearlyFull = 0.8
    private static let certificateWarningSeconds: UInt64 = 14 * 86_400
    /// A weekly reminder could miss the last days of a certificate.
    private static let certificateAlarmSeconds: UInt64 = 3 * 86_400

    private let status: ClusterStatus
    /// The reachable members that have sent a report.
    private let reporting: [(member: MemberStatus, report: ServerReport)]
    private let name: NameCheck?

    init(_ status: ClusterStatus) {
        self.status = status
        name = NameCheck(status)
        reporting = status.members.compactMap { member in
            member.isReachable ? member.report.map { (member, $0) } : nil
        }
    }

    var problems: [SiteProblem] {
        // A server that waits to be added knows nothing of the site.
        guard status.own != nil else { return [] }
        let found =
            silentServers + sickServers + missingLinks + conditions + space + files + certificates + machines + backups
            + mail + (name.map { NameProblems($0).all } ?? [])
        guard !found.isEmpty else { return [] }
        return SiteProblem.Kind.allCases.flatMap { kind in found.filter { $0.kind == kind } }.map(addingAddresses)
    }

    private func addingAddresses(to problem: SiteProblem) -> SiteProblem {
        var problem = problem
        let members = status.members.filter { problem.servers.contains($0.name) && !$0.peerAddress.isEmpty }
        problem.addresses = members.map { .init(server: $0.name, endpoint: $0.peerAddress) }
        return problem
    }

    // MARK: - Servers and links

    /// Whether any server that this one hears has a leader.
    private var hasLeader: Bool {
        status.leader != nil || reporting.contains { $0.member.name != status.server && !$0.report.fails(.hasLeader) }
    }

    /// Whether another server has gone on hearing a member that this one has lost.
    private func isHeardByOthers(_ member: MemberStatus) -> Bool {
        member.silentMilliseconds ?? .max >= Self.linkSilence
            && reporting.contains { $0.report.heard.contains(member.id) && !$0.report.isNew }
    }

    private var silentServers: [SiteProblem] {
        let dead = status.members.filter { !$0.isReachable && !isHeardByOthers($0) }
        guard !dead.isEmpty || !hasLeader else { return [] }
        let voters = status.voters.count
        let (alive, needed) = (voters - dead.count(where: \.isVoter), voters / 2 + 1)
        if !hasLeader, alive < needed {
            return [.tooFewServers(silent: dead.map(\.name), alive: alive, of: voters, seenBy: status.server)]
        }
        // A server of another cluster runs, so starting it would not help.
        let stopped = dead.filter { !status.foreignServers.contains($0.name) }
        return (hasLeader ? [] : [.choosingLeader])
            + stopped.map { member in
                .down(
                    member.name, isLastSpare: alive <= needed,
                    records: name.map { NameRecords($0).records(leadingTo: .init(member)) } ?? [])
            }
    }

    private var missingLinks: [SiteProblem] {
        var pairs = status.members.filter { !$0.isReachable && isHeardByOthers($0) }.map { [status.server, $0.name] }
        // After a start, connections take a moment.
        let settled = reporting.filter { !$0.report.isNew }
        for one in settled {
            for other in settled where other.member.id != one.member.id && !one.report.heard.contains(other.member.id) {
                pairs.append([one.member.name, other.member.name])
            }
        }
        return Set(pairs.map { $0.sorted() }).sorted { $0.lexicographicallyPrecedes($1) }.map {
            .missingLink($0[0], $0[1])
        }
    }

    private var sickServers: [SiteProblem] {
        reporting.compactMap { member, report in
            let found = report.failedChecks.compactMap { problem(of: member.name, failing: $0) }
            return found.first { $0.kind == .serverSick } ?? found.first
        }
    }

    private func problem(of server: String, failing failure: String) -> SiteProblem? {
        let problem: SiteProblem? =
            switch CheckName(ofFailure: failure) {
            case .diskResponds: .brokenDisk(server)
            case .responds, nil: .stuck(server)
            case .mayVote: .damagedLog(server)
            case .caughtUp: .farBehind(server)
            case .strangers: .awaitsChoice(server)
            case .oneSite: status.foreignServers.isEmpty ? .stuck(server) : nil
            case .started, .hearsAll, .indexBuilt, .searchBuilt, .isVoter: hasLeader ? .starting(server) : nil
            // Other facts show these better.
            case .hasLeader, .isHeard, .diskHasRoom, .hasFiles: nil
            case .commitsInTime, .notStopping: nil
            }
        return problem.map { $0.with(command: $0.command, detail: failure) }
    }

    private var machines: [SiteProblem] {
        // To its peers, a disk that is full or hangs looks slow.
        let stalled = reporting.filter { $0.report.fails(.diskHasRoom) || $0.report.fails(.diskResponds) }.map(
            \.member.name)
        let slow = status.slowDisks.filter { !stalled.contains($0) }
        return status.wrongClocks.map { .wrongClock($0.member.name, $0.clock, in: status) }
            + (slow.isEmpty ? [] : [.slowDisks(slow)])
            + reporting.filter(\.report.isLogBlocked).map { .blockedLog($0.member.name) }
    }

    // MARK: - The site

    private var conditions: [SiteProblem] {
        let conditions = status.conditions.map { condition -> SiteProblem in
            switch condition {
            case .awaitsRestore, .restoring, .closedAfterRestore: .closed(condition)
            case .upgrading: .unfinishedUpgrade
            case .memoryFull: .fullMemory(isWarning: false)
            case .postsFull: .fullRoomForPosts(isWarning: false)
            }
        }
        return conditions + (status.foreignServers.isEmpty ? [] : [.twoSites(status.foreignServers)])
    }

    private var space: [SiteProblem] {
        var found: [SiteProblem] = reporting.compactMap { member, report in
            if report.fails(.diskHasRoom) { return .fullDisk(member.name) }
            let least = min(Self.leastFreeBytes, report.diskBytes / Self.leastFreeShare)
            guard report.freeDiskBytes < least || member.pictureRoom == 0 else { return nil }
            return .nearlyFullDisk(member.name, freeBytes: report.freeDiskBytes)
        }
        if status.memoryShare >= Self.nearlyFull, !status.conditions.contains(.memoryFull) {
            found.append(.fullMemory(isWarning: true))
        }
        if status.postShare >= Self.nearlyFull, !status.conditions.contains(.postsFull) {
            found.append(.fullRoomForPosts(isWarning: true))
        }
        return found
    }

    private var files: [SiteProblem] {
        var found: [SiteProblem] = status.lostPictures > 0 ? [.lostFiles(status.lostPictures)] : []
        if status.scarcePictures > 0 {
            found.append(.scarceFiles(status.scarcePictures, lackingAt: status.lackingPictures.map(\.name)))
        }
        let affected = reporting.filter { $0.report.pictureStoreProblem != nil }
        if let problem = affected.first?.report.pictureStoreProblem {
            found.append(.objectStore(problem, at: affected.map(\.member.name)))
        }
        return found
    }

    private var certificates: [SiteProblem] {
        guard let now = status.time.map({ $0 / 1_000 }) else { return [] }
        var found: [SiteProblem] = []
        // The warning of a removed server stays for a day.
        let web = (status.site?.certificates ?? []).filter { one in status.members.contains { $0.name == one.server } }
        if let first = web.min(by: { $0.expires < $1.expires }) {
            found.append(
                .webCertificate(
                    first, of: web.map(\.server), now: now,
                    isUrgent: first.expires < now + Self.certificateWarningSeconds,
                    prospect: name?.orderProspect ?? .good))
            found[found.count - 1].isImminent = first.expires < now + Self.certificateAlarmSeconds
        }
        let peers = reporting.filter { $0.report.peerCertificateExpires ?? .max < now + Self.certificateWarningSeconds }
        if let expires = peers.compactMap(\.report.peerCertificateExpires).min() {
            found.append(.peerCertificate(of: peers.map(\.member.name), expires: expires, hasExpired: expires <= now))
            found[found.count - 1].isImminent = expires < now + Self.certificateAlarmSeconds
        }
        return found
    }

    private var mail: [SiteProblem] {
        guard let site = status.site else { return [] }
        // One heartbeat is enough, because each server knows all problems.
        let isUnreachable = site.lacksAdminContact && !status.members.contains { site.heartbeats.contains($0.name) }
        return [site.mailPause.map(SiteProblem.pausedMail), isUnreachable ? SiteProblem.unreachableAdmins : nil]
            .compactMap { $0 }
    }

    private var backups: [SiteProblem] {
        guard let site = status.site?.backups else { return [] }
        return [
            site.backupError.map(SiteProblem.failedBackup) ?? site.logCopyError.map(SiteProblem.failedLogCopy),
            site.trialError.map(SiteProblem.failedTrial), site.missing.map(SiteProblem.missingBackup),
            site.isOnSameDisk ? SiteProblem.backupsOnSameDisk : nil, site.isRolledBack ? SiteProblem.rolledBack : nil,
            site.keptLonger.map(SiteProblem.keptBackups), site.openBucket.map(SiteProblem.openBucket),
        ].compactMap { $0 }
    }
}

extension ServerReport {
    /// Whether the server has just started. It then takes all members for reachable, and they may not hear it yet.
    fileprivate var isNew: Bool { fails(.started) || fails(.hearsAll) }
}

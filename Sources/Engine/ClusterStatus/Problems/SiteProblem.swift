import Localization

/// Something that is wrong with the site or a server, in words for an admin. Pages, commands, the metric and mails all show these.
package struct SiteProblem: Sendable, Equatable {
    /// The most serious comes first. Programs read the raw values. `Tests/Problems` fails if it does not cause each kind on real servers.
    package enum Kind: String, Sendable, CaseIterable {
        case noLeader = "no-leader"
        case twoSites = "two-sites"
        case siteClosed = "site-closed"
        case upgradeUnfinished = "upgrade-unfinished"
        case serverDown = "server-down"
        case serverSick = "server-sick"
        case linkMissing = "link-missing"
        case portClosed = "port-closed"
        case dnsRecords = "dns-records"
        case diskSpace = "disk-space"
        case memory
        case roomForPosts = "room-for-posts"
        case certificate
        case backupRefused = "backup-refused"
        case filesLost = "files-lost"
        case objectStore = "object-store"
        case mailPaused = "mail-paused"
        case clock
        case diskSlow = "disk-slow"
        case logBlocked = "log-blocked"
        case rolledBack = "rolled-back"
        case backupFailed = "backup-failed"
        case backupTrial = "backup-trial"
        case backupOld = "backup-old"
        case backupSameDisk = "backup-same-disk"
        case backupKept = "backup-kept"
        case adminUnreachable = "admin-unreachable"
        case filesScarce = "files-scarce"
        case serverStarting = "server-starting"

        /// Whether this is part of ordinary operation, and ends by itself.
        package var isPassing: Bool { self == .filesScarce || self == .serverStarting }

        /// Whether `cluster status --check` and the metric count it. Whoever uses these hears of faults without mail or push.
        package var isFault: Bool { self != .adminUnreachable }

        /// Whether pages show it to people who cannot solve it.
        package var concernsVisitors: Bool {
            switch self {
            case .noLeader, .twoSites, .siteClosed, .upgradeUnfinished, .serverDown, .serverSick, .linkMissing, .memory,
                .roomForPosts, .filesLost, .diskSlow, .filesScarce, .serverStarting:
                true
            case .portClosed, .dnsRecords, .diskSpace, .certificate, .objectStore, .clock, .logBlocked, .backupFailed,
                .backupTrial, .backupOld, .backupSameDisk, .backupKept, .backupRefused, .rolledBack, .mailPaused,
                .adminUnreachable:
                false
            }
        }

        /// The page where an admin learns more.
        package var page: String {
            concernsBackups
                ? "/admin/backups" : [.mailPaused, .adminUnreachable].contains(self) ? "/admin/mail" : "/cluster"
        }

        package var concernsBackups: Bool {
            [.rolledBack, .backupFailed, .backupTrial, .backupOld, .backupSameDisk, .backupKept, .backupRefused]
                .contains(self)
        }
    }

    package struct Address: Sendable, Equatable {
        package var server: String
        /// Where the other servers reach it, as `host:port`.
        package var endpoint: String
    }

    package var kind: Kind
    /// The names of the servers that it concerns.
    package var servers: [String]
    /// Everybody can read these three, so they contain no paths and no error messages.
    package var title: Phrase
    package var consequence: Phrase
    package var remedy: Phrase
    /// A command that belongs to the remedy, or changes of DNS records.
    package var command: String?
    /// An error message or a path, for admins only.
    package var detail: String?
    /// The machines of `servers`, for mails to admins.
    package var addresses: [Address] = []
    /// Whether the harm is yet to come, as with a disk that is nearly full.
    package var isWarning = false
    /// Whether the harm is known to come within days.
    var isImminent = false
    /// Such a problem is repeated only weekly, and does not stop the heartbeat.
    package var isMereWarning: Bool { isWarning && !isImminent }
    /// Stays the same for as long as the problem lasts, even if its kind or its words change.
    package var key: String

    package init(_ kind: Kind, of servers: [String] = [], _ title: Phrase, consequence: Phrase, remedy: Phrase) {
        (self.kind, self.servers, self.title, self.consequence, self.remedy) = (
            kind, servers, title, consequence, remedy
        )
        key =
            switch kind {
            // A watchdog turns a sick server into a dead one and back.
            case .serverDown, .serverSick: Self.key(ofServer: servers.joined())
            case .linkMissing, .portClosed, .diskSpace, .clock, .logBlocked, .serverStarting:
                ([kind.rawValue] + servers).joined(separator: " ")
            case .noLeader, .twoSites, .siteClosed, .upgradeUnfinished, .memory, .roomForPosts, .certificate,
                .dnsRecords, .filesLost, .objectStore, .diskSlow, .backupFailed, .backupTrial, .backupOld,
                .backupSameDisk, .backupKept, .backupRefused, .rolledBack, .filesScarce, .mailPaused, .adminUnreachable:
                kind.rawValue
            }
    }

    /// The key of a dead or sick server.
    package static func key(ofServer name: String) -> String { "server \(name)" }

    /// Whether a stored key is of a kind that this release has.
    package static func knows(key: String) -> Bool {
        let word = key.prefix { $0 != " " }
        return word == "server" || Kind(rawValue: String(word)) != nil
    }

    func with(command: String? = nil, detail: String? = nil, isWarning: Bool = false) -> SiteProblem {
        var problem = self
        (problem.command, problem.detail, problem.isWarning) = (command, detail, isWarning)
        return problem
    }
}

extension ClusterStatus {
    /// All problems that this status shows, the most serious first.
    package var siteProblems: [SiteProblem] { listedProblems ?? ProblemFinder(self).problems }

    /// The problems for which `Kind.isFault` holds.
    package var faults: [SiteProblem] { siteProblems.filter(\.kind.isFault) }

    /// Whether the member is dead or sick, so that an admin may want a new machine in its place.
    package func needsReplacing(_ member: MemberStatus) -> Bool {
        !member.isReachable || siteProblems.contains { $0.kind == .serverSick && $0.servers == [member.name] }
    }
}

import Localization
import WebBasics

/// The words for each problem. `ProblemFinder` decides which of them apply.
extension SiteProblem {
    // MARK: - Servers and links

    static func tooFewServers(silent: [String], alive: Int, of voters: Int, seenBy server: String) -> Self {
        let check = Phrase(
            "Check whether the site opens on \(list(silent)). If it does, only the network of \(server) is broken. If not, start the missing servers again."
        )
        let help = "starling operator recover --help"
        let recovery = Phrase(
            "If their machines are gone for good, a remaining server can go on without them. “\(help)” says how."
        )
        return Self(
            .noLeader, of: silent, Phrase("Too few servers"),
            consequence: Phrase(
                "Server \(server) reaches only \(alive) of \(voters) servers, and \(voters / 2 + 1) are needed. Nothing can be posted or changed there."
            ),
            remedy: Phrase("\(check) \(recovery)")
        ).with(command: silent.map(restart).joined(separator: "\n"))
    }

    static var choosingLeader: Self {
        Self(
            .noLeader, Phrase("No server leads"),
            consequence: Phrase(
                "Nothing can be posted until the servers have chosen a leader, which usually takes a second."),
            remedy: Phrase("If it takes longer, solve the other problems first, and read the servers’ logs."))
    }

    /// - Parameter records: the DNS records that still lead visitors to the server.
    static func down(_ server: String, isLastSpare: Bool, records: [String]) -> Self {
        let repair = Phrase(
            "Start \(server) again, on its machine. It catches up by itself. If its machine or disk is gone for good, replace the server."
        )
        let remedy = Phrase("\(repair) \(replacement(of: server))")
        let detour = Phrase(
            "Meanwhile its address in the DNS makes some visitors wait, and can keep the certificate from being renewed. Remove this record until then: \(records.joined(separator: ", "))"
        )
        return Self(
            .serverDown, of: [server], Phrase("Server \(server) does not answer"),
            consequence: isLastSpare
                ? Phrase(
                    "The other servers do its work. If another one fails, nothing can be posted until one is back.")
                : Phrase("The other servers do its work."),
            remedy: records.isEmpty ? remedy : Phrase("\(remedy) \(detour)")
        ).with(command: restart(server))
    }

    static func missingLink(_ one: String, _ other: String) -> Self {
        Self(
            .linkMissing, of: [one, other], Phrase("Servers \(one) and \(other) cannot reach each other"),
            consequence: Phrase("If another server fails, the site may take no more posts."),
            remedy: Phrase("Check the firewalls and the network between the two machines, in both directions."))
    }

    static func brokenDisk(_ server: String) -> Self {
        let check = Phrase("Check the disk on its machine. If it is broken, replace the server.")
        return sick(
            server, Phrase("The disk of server \(server) does not work"),
            Phrase("\(check) \(replacement(of: server))")
        ).with(command: "sudo dmesg --level err,warn")
    }

    static func stuck(_ server: String) -> Self {
        sick(server, Phrase("Server \(server) is not working properly"), Phrase("Read its log, and start it again."))
            .with(command: restart(server))
    }

    static func damagedLog(_ server: String) -> Self {
        sick(
            server, Phrase("The data of server \(server) is damaged"),
            Phrase("The other servers repair it, if a majority of them is sound. Check its disk."))
    }

    static func farBehind(_ server: String) -> Self {
        sick(
            server, Phrase("Server \(server) is far behind"),
            Phrase("If it does not catch up, check its disk and its network, and whether its machine is overloaded."))
    }

    static func awaitsChoice(_ server: String) -> Self {
        sick(
            server, Phrase("Server \(server) refuses programs without a token"),
            Phrase("Give your programs tokens, or give all servers the setting anyone-can-write.")
        ).with(command: "sudo starling admin token create --user NAME")
    }

    private static func sick(_ server: String, _ title: Phrase, _ remedy: Phrase) -> Self {
        Self(
            .serverSick, of: [server], title,
            consequence: Phrase("People who reach it may get errors or old posts, and the site cannot rely on it."),
            remedy: remedy)
    }

    static func starting(_ server: String) -> Self {
        Self(
            .serverStarting, of: [server], Phrase("Server \(server) is starting"),
            consequence: Phrase("It may not serve pages yet."),
            remedy: Phrase("Stop no other server meanwhile. If it takes long, read its log."))
    }

    // MARK: - Machines

    static func wrongClock(_ server: String, _ clock: ClockDeviation, in status: ClusterStatus) -> Self {
        let time = status.time ?? 0
        let shown = UInt64(max(0, Int64(clamping: time) + clock.aheadMilliseconds))
        let (wrong, right) = (Timestamp.readable(milliseconds: shown), Timestamp.readable(milliseconds: time))
        return Self(
            .clock, of: [server], Phrase("The clock of \(server) is wrong"),
            consequence: status.isTimeCertain
                ? Phrase("It says \(wrong), and most servers say \(right). Posts keep the right time.")
                : Phrase("It says \(wrong), and another server says \(right). Check both clocks."),
            remedy: Phrase("Set the clock on its machine, and turn on time synchronization (NTP).")
        ).with(command: "sudo timedatectl set-ntp true")
    }

    static func slowDisks(_ servers: [String]) -> Self {
        Self(
            .diskSlow, of: servers, Phrase("Saving is slow"),
            consequence: Phrase("Every change waits for a slow disk."),
            remedy: Phrase("Check the disks of \(list(servers))."))
    }

    static func blockedLog(_ server: String) -> Self {
        Self(
            .logBlocked, of: [server], Phrase("The log of server \(server) is not being collected"),
            consequence: Phrase("The server goes on, but lines of its log get lost."),
            remedy: Phrase("Restart the program that collects the log on its machine, such as systemd-journald."))
    }

    static func fullDisk(_ server: String) -> Self {
        Self(
            .diskSpace, of: [server], Phrase("The disk of server \(server) is full"),
            consequence: Phrase("It takes no changes until there is room."), remedy: makeRoom)
    }

    static func nearlyFullDisk(_ server: String, freeBytes: UInt64) -> Self {
        Self(
            .diskSpace, of: [server], Phrase("The disk of server \(server) is nearly full"),
            consequence: Phrase("\(freeBytes >> 20) MB are free. Pictures are refused first, and then all changes."),
            remedy: makeRoom
        ).with(isWarning: true)
    }

    private static var makeRoom: Phrase { Phrase("Delete other files there, or enlarge the disk.") }

    // MARK: - The site

    static func twoSites(_ servers: [String]) -> Self {
        Self(
            .twoSites, of: servers, Phrase("The servers serve two sites"),
            consequence: Phrase("Another site runs on \(list(servers))."),
            remedy: Phrase("Stop the servers of the unwanted site, and empty their data directories."))
    }

    static func closed(_ condition: SiteCondition) -> Self {
        let consequence = Phrase("Members cannot use it.")
        guard condition == .closedAfterRestore else {
            return Self(
                .siteClosed, Phrase("The site is closed until it is restored"), consequence: consequence,
                remedy: Phrase("The server’s log says how to go on."))
        }
        return Self(
            .siteClosed, Phrase("The site is closed after a restore"), consequence: consequence,
            remedy: Phrase("Check the restored posts and accounts, and then open the site again.")
        ).with(command: "starling admin reopen")
    }

    static var unfinishedUpgrade: Self {
        Self(
            .upgradeUnfinished, Phrase("The upgrade is not finished"),
            consequence: Phrase("Upgraded servers show no posts until all servers are upgraded."),
            remedy: Phrase("Upgrade the others, and start any that is down."))
    }

    static func fullMemory(isWarning: Bool) -> Self {
        full(.memory, isWarning ? Phrase("The memory is nearly full") : Phrase("The memory is full"), isWarning)
    }

    static func fullRoomForPosts(isWarning: Bool) -> Self {
        let title = isWarning ? Phrase("The room for posts is nearly full") : Phrase("The room for posts is full")
        return full(.roomForPosts, title, isWarning)
    }

    private static func full(_ kind: Kind, _ title: Phrase, _ isWarning: Bool) -> Self {
        Self(
            kind, title,
            consequence: isWarning ? Phrase("New data may soon be refused.") : Phrase("New data may be refused."),
            remedy: Phrase("Delete data, or enlarge the smallest server.")
        ).with(command: "starling admin usage", isWarning: isWarning)
    }

    // MARK: - Files

    static func lostFiles(_ count: UInt64) -> Self {
        Self(
            .filesLost, Phrase("Files are lost"),
            consequence: Phrase("Picture and video files that no server has: \(count)."),
            remedy: Phrase("A backup may still have them. If not, delete the posts that show them."))
    }

    static func scarceFiles(_ count: UInt64, lackingAt servers: [String]) -> Self {
        Self(
            .filesScarce, of: servers, Phrase("Files are being copied"),
            consequence: Phrase("Picture and video files with too few copies: \(count)."),
            remedy: Phrase("Replace no disk until they have reached \(list(servers))."))
    }

    static func objectStore(_ problem: PictureStoreProblem, at servers: [String]) -> Self {
        switch problem {
        case .outOfOrder(let reason):
            Self(
                .objectStore, of: servers, Phrase("Pictures cannot be stored"),
                consequence: Phrase("The object store does not work, but everything else does."),
                remedy: Phrase("Check the bucket and its key. The server’s log has the reason.")
            ).with(detail: reason)
        case .shared(let marks):
            Self(
                .objectStore, of: servers, Phrase("Another cluster uses the same bucket"),
                consequence: Phrase("Unused pictures stay there, because the other cluster may need them."),
                remedy: Phrase(
                    "Give one cluster another folder in the setting object-store. If the other cluster is gone, as after a restore, delete its file starling-cluster-… from the bucket."
                )
            ).with(detail: marks.joined(separator: "\n"), isWarning: true)
        }
    }

    // MARK: - Certificates

    /// - Parameters:
    ///   - now: seconds since 1970.
    ///   - isUrgent: whether the certificate expires soon. Otherwise it is listed because its renewal has failed.
    static func webCertificate(
        _ first: SiteFacts.Certificate, of servers: [String], now: UInt64, isUrgent: Bool,
        prospect: NameCheck.OrderProspect
    ) -> Self {
        let hasExpired = first.expires <= now
        let title =
            first.expires == 0
            ? Phrase("There is no certificate yet")
            : isUrgent ? certificateTitle(servers, hasExpired) : Phrase("The certificate cannot be renewed")
        let consequence =
            hasExpired
            ? Phrase("Browsers and apps refuse to open the site there.")
            : Phrase("After \(date(first.expires)), browsers and apps will refuse to open the site there.")
        return Self(.certificate, of: servers, title, consequence: consequence, remedy: renewal(first, now, prospect))
            .with(detail: first.file ?? (first.renewalError.isEmpty ? nil : first.renewalError), isWarning: !hasExpired)
    }

    private static func renewal(_ one: SiteFacts.Certificate, _ now: UInt64, _ prospect: NameCheck.OrderProspect)
        -> Phrase
    {
        if one.file != nil {
            return Phrase("Replace the certificate’s file and its key. The server uses them at once.")
        }
        guard prospect == .good else {
            return Phrase(
                "The certificate authority would not find the site under its name. Solve the other problems, and the servers get a certificate by themselves."
            )
        }
        guard let next = one.nextTry, next > now else {
            return Phrase("The servers are trying to get a new one. Port 80 of the public name must lead to them.")
        }
        let time = Timestamp.readable(milliseconds: min(next, 1 << 37) * 1_000)
        return Phrase("Port 80 of the public name must lead to the servers. They try again at \(time).")
    }

    static func peerCertificate(of servers: [String], expires: UInt64, hasExpired: Bool) -> Self {
        var problem = Self(
            .certificate, of: servers, certificateTitle(servers, hasExpired),
            consequence: Phrase("After \(date(expires)), the other servers accept no new connection with it."),
            remedy: Phrase("Make a new certificate for the link between the servers, and copy it to the machine.")
        ).with(command: "starling cert node --help", isWarning: !hasExpired)
        problem.key += " between servers"
        return problem
    }

    private static func certificateTitle(_ servers: [String], _ hasExpired: Bool) -> Phrase {
        hasExpired
            ? Phrase("The certificate of \(list(servers)) has expired")
            : Phrase("The certificate of \(list(servers)) expires soon")
    }

    // MARK: - Mail

    static var unreachableAdmins: Self {
        Self(
            .adminUnreachable, Phrase("No admin can be reached"),
            consequence: Phrase("If a server or a backup fails, nobody gets a message."),
            remedy: Phrase(
                "Connect a mailbox on the page E-mail, and confirm an admin’s address. Push notifications for an admin also solve this, and so does the setting heartbeat-url."
            )
        ).with(isWarning: true)
    }

    static func pausedMail(_ pause: SiteFacts.MailPause) -> Self {
        Self(
            .mailPaused, Phrase("Mail is paused"),
            consequence: Phrase("Notifications and sign-in links are delayed. The site keeps trying."),
            remedy: pause.remedy
        )
        .with(detail: pause.reply.isEmpty ? nil : pause.reply)
    }

    // MARK: - Backups

    static func failedBackup(_ error: String) -> Self {
        Self(.backupFailed, Phrase("The last backup has failed"), consequence: backupRisk, remedy: checkBackups)
            .with(detail: error)
    }

    static func failedLogCopy(_ error: String) -> Self {
        Self(.backupFailed, Phrase("The latest changes are not copied"), consequence: backupRisk, remedy: checkBackups)
            .with(detail: error)
    }

    static func missingBackup(_ missing: SiteFacts.MissingBackup) -> Self {
        let title =
            switch missing {
            case .neverMade: Phrase("There is no backup")
            case .gone: Phrase("The last backup is gone")
            case .old(let days): Phrase("The last backup is \(days) days old")
            }
        return Self(
            .backupOld, title, consequence: backupRisk,
            remedy: Phrase("Make a backup on the page Backups, and have one made every night."))
    }

    static func failedTrial(_ error: String) -> Self {
        Self(
            .backupTrial, Phrase("The trial restore has failed"),
            consequence: Phrase("A restore might lose data, because backups or their log are damaged or incomplete."),
            remedy: Phrase(
                "The page Backups has the reason. Check the disk, and make a backup there to repeat the trial.")
        ).with(detail: error)
    }

    static var backupsOnSameDisk: Self {
        Self(
            .backupSameDisk, Phrase("The backups are only on the server’s own disk"),
            consequence: Phrase("If that disk is lost, the site and its backups are lost together."),
            remedy: Phrase(
                "Keep the backups on another disk or in a bucket, add servers, or accept this on the page Backups.")
        ).with(command: "sudo starling setup --backups /mnt/DISK/starling", isWarning: true)
    }

    static func keptBackups(_ reason: String) -> Self {
        Self(
            .backupKept, Phrase("Old backups stay longer than planned"),
            consequence: Phrase("Deleted posts and accounts are still in them."),
            remedy: Phrase(
                "This ends by itself after enough nights with a good backup, unless the page Backups names another cause. If a bucket refuses deletions, give its key the right to delete."
            )
        ).with(detail: reason, isWarning: true)
    }

    /// Only the detail says that strangers can read the bucket, because they can read the other words, too.
    static func openBucket(_ finding: String) -> Self {
        Self(
            .backupRefused, Phrase("The bucket for backups is refused"),
            consequence: Phrase("The servers write nothing there until its settings are corrected."),
            remedy: Phrase("The page Backups has the reason, and says what to change. Do that at once.")
        ).with(detail: finding)
    }

    static var rolledBack: Self {
        Self(
            .rolledBack, Phrase("The site was put back to an earlier state"),
            consequence: Phrase("Later posts are missing, and later suspensions and deletions are undone."),
            remedy: Phrase("The page Backups says how to undo this. Or accept the earlier state there.")
        )
    }

    private static var backupRisk: Phrase {
        Phrase("If the servers lose their disks, everything since the last good backup is lost.")
    }

    private static var checkBackups: Phrase {
        Phrase("Check that the place for backups is there, and has room. The page Backups has the reason.")
    }

    // MARK: - Parts

    private static func restart(_ server: String) -> String { "sudo systemctl restart starling@\(server)" }

    /// This is not part of `command`, because people paste that as a whole.
    private static func replacement(of server: String) -> Phrase {
        let command = "sudo starling cluster replace \(server)"
        return Phrase("To replace it, run “\(command)” on a machine that works.")
    }

    private static func date(_ seconds: UInt64) -> String {
        String(Timestamp.iso8601(milliseconds: min(seconds, 1 << 37) * 1_000).prefix(10))
    }

    /// Joins names as in `a, b and c`.
    static func list(_ names: [String]) -> Phrase {
        guard let last = names.last, names.count > 1 else { return Phrase(verbatim: names.first ?? "") }
        return Phrase("\(names.dropLast().joined(separator: ", ")) and \(last)")
    }
}

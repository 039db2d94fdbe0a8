import ClusterStatus
import Localization
import Raft
import SampleStatus
import Testing

@Suite("The list of problems")
struct ProblemFinderTests {
    private func titles(voters: Int = 3, _ change: (inout ClusterStatus) -> Void) -> [String] {
        var status = ClusterStatus.sample(voters: voters)
        change(&status)
        return status.siteProblems.map { "\($0.title)" }
    }

    private func spare(voters: Int = 3, _ change: (inout ClusterStatus) -> Void) -> Int {
        var status = ClusterStatus.sample(voters: voters)
        change(&status)
        return FailureTolerance.spareVoters(in: status)
    }

    private static func cause(_ kind: SiteProblem.Kind, _ status: inout ClusterStatus) {
        switch kind {
        case .noLeader: status.kill("b", "c")
        case .twoSites: status.foreignServers = ["d"]
        case .siteClosed: status.conditions = [.closedAfterRestore]
        case .upgradeUnfinished: status.conditions = [.upgrading]
        case .serverDown: status.kill("c")
        case .serverSick: status.fail(.diskResponds, at: "c")
        case .linkMissing: status.deafen("b", to: "c")
        case .portClosed:
            status.giveName()
            status.probe("192.0.2.3", 443, .closed)
        case .dnsRecords:
            status.giveName()
            status.pointName(to: "192.0.2.1")
        case .diskSpace: status.fail(.diskHasRoom, at: "c")
        case .memory: (status.conditions, status.memoryShare) = ([.memoryFull], 0.96)
        case .roomForPosts: status.postShare = 0.81
        case .certificate:
            status.site?.certificates = [.init(server: "b", expires: 1, file: "/secret", renewalError: "")]
        case .filesLost: status.lostPictures = 2
        case .objectStore: status["b"].report?.pictureStoreProblem = .outOfOrder("secret")
        case .clock: status["c"].clock = ClockDeviation(aheadMilliseconds: 90_000)
        case .diskSlow: status.slowDisks = ["b", "c"]
        case .logBlocked: status["c"].report?.isLogBlocked = true
        case .backupFailed: status.site?.backups.backupError = "secret"
        case .backupTrial: status.site?.backups.trialError = "secret"
        case .backupSameDisk: status.site?.backups.isOnSameDisk = true
        case .backupKept: status.site?.backups.keptLonger = "secret"
        case .backupRefused: status.site?.backups.openBucket = "secret"
        case .adminUnreachable: status.site?.lacksAdminContact = true
        case .mailPaused: status.site?.mailPause = .init(remedy: "Wait.", reply: "451 later")
        case .rolledBack: status.site?.backups.isRolledBack = true
        case .backupOld: status.site?.backups.missing = .old(days: 3)
        case .filesScarce: status["c"].missingPictures = 32
        case .serverStarting: status.fail(.indexBuilt, at: "c")
        }
    }

    @Test("Each fault is one problem, whose public words have no details", arguments: SiteProblem.Kind.allCases)
    func kinds(_ kind: SiteProblem.Kind) throws {
        var status = ClusterStatus.sample()
        #expect(status.siteProblems.isEmpty)
        Self.cause(kind, &status)
        #expect(status.siteProblems.map(\.kind) == [kind])
        let problem = try #require(status.siteProblems.first)
        #expect(
            !"\(problem.title) \(problem.consequence) \(problem.remedy) \(problem.command ?? "")".contains("secret"))
    }

    @Test("Backups that stay are a warning, and an open bucket is not") func backups() {
        var status = ClusterStatus.sample()
        status.site?.backups.keptLonger = "no right to delete"
        status.site?.backups.openBucket = "strangers can read it"
        let found = status.siteProblems
        #expect(found.map(\.detail) == ["strangers can read it", "no right to delete"])
        #expect(found.map(\.isWarning) == [false, true])
        #expect(found.allSatisfy { $0.kind.page == "/admin/backups" && !$0.kind.concernsVisitors })
    }

    @Test("A heartbeat of any member reaches the admins, and programs that watch the site see no fault") func contact()
    {
        var status = ClusterStatus.sample()
        status.site?.lacksAdminContact = true
        status.site?.heartbeats = ["former"]
        #expect(status.siteProblems.map(\.kind) == [.adminUnreachable] && status.faults.isEmpty)
        status.site?.heartbeats = ["c"]
        #expect(status.siteProblems.isEmpty)
    }

    @Test("Only harm that is yet to come, and not within days, is a mere warning") func warnings() {
        func isMere(_ change: (inout ClusterStatus) -> Void) -> Bool? {
            var status = ClusterStatus.sample()
            change(&status)
            return status.siteProblems.first?.isMereWarning
        }
        let mere = SiteProblem.Kind.allCases.filter { kind in
            kind != .dnsRecords && isMere { Self.cause(kind, &$0) } == true
        }
        #expect(mere == [.roomForPosts, .backupSameDisk, .backupKept, .adminUnreachable])
        for days in [2, 4] as [UInt64] {
            let end = 1_700_000_000 + days * 86_400
            let certificate = SiteFacts.Certificate(server: "a", expires: end, file: nil, renewalError: "")
            #expect(isMere { $0.site?.certificates = [certificate] } == (days == 4))
            #expect(isMere { $0["c"].report?.peerCertificateExpires = end } == (days == 4))
        }
    }

    @Test("An overload and a stop are no problems") func overload() {
        #expect(titles { for name in ["a", "b", "c"] { $0.fail(.commitsInTime, at: name) } }.isEmpty)
        #expect(titles { $0.fail(.notStopping, at: "c") }.isEmpty)
    }

    @Test("Every server names a missing link alike, whichever direction is broken") func links() {
        let link = ["Servers a and c cannot reach each other"]
        #expect(titles { $0.deafen("a", to: "c") } == link)
        #expect(titles { $0.deafen("c", to: "a") } == link)
        // This server has lost its leader, which leads the others.
        let shutOut = titles {
            $0.deafen("a", to: "c")
            $0.leader = nil
            $0.fail(.hasLeader, at: "a")
        }
        #expect(shutOut == link)
    }

    @Test("A death and a start that others notice a moment later are no missing links") func moments() {
        let death = titles {
            $0.deafen("a", to: "c")
            $0["c"].silentMilliseconds = 1_100
        }
        #expect(death == ["Server c does not answer"])
        let start = titles {
            $0.deafen("b", to: "c")
            $0.fail(.hearsAll, at: "c")
        }
        #expect(start == ["Server c is starting"])
    }

    @Test("A server that is dead and sick in turn has one problem") func key() {
        var (dead, sick) = (ClusterStatus.sample(), ClusterStatus.sample())
        dead.kill("c")
        sick.fail(.responds, at: "c")
        #expect(dead.siteProblems.map(\.key) == sick.siteProblems.map(\.key))
    }

    @Test("A check of a later release counts") func unknownCheck() {
        #expect(titles { $0["c"].report?.failedChecks = ["is-new: no"] } == ["Server c is not working properly"])
    }

    @Test("A disk is nearly full below a tenth and a GiB, and a full one is not called slow") func disks() {
        func found(free: UInt64, of size: UInt64) -> [String] {
            titles {
                $0["c"].report?.freeDiskBytes = free << 20
                $0["c"].report?.diskBytes = size << 20
            }
        }
        #expect(found(free: 900, of: 20_000) == ["The disk of server c is nearly full"])
        #expect(
            found(free: 900, of: 2_000).isEmpty && found(free: 2_000, of: 900_000).isEmpty
                && found(free: 0, of: 0).isEmpty)
        let full = titles {
            $0.slowDisks = ["c"]
            $0.fail(.diskHasRoom, at: "c")
        }
        #expect(full == ["The disk of server c is full"])
    }

    @Test("Certificates are named before and after their end, but not those of former members") func certificates() {
        #expect(
            titles { $0["c"].report?.peerCertificateExpires = 1_701_000_000 } == ["The certificate of c expires soon"])
        #expect(
            titles { $0["c"].report?.peerCertificateExpires = 1_600_000_000 } == ["The certificate of c has expired"])
        #expect(titles { $0["c"].report?.peerCertificateExpires = 1_702_000_000 } == [])
        #expect(titles { $0.site?.certificates = [.init(server: "x", expires: 1, file: nil, renewalError: "")] } == [])
    }

    @Test("A renewal that fails is listed weeks before the certificate's end, with the time of the next try")
    func renewal() throws {
        var status = ClusterStatus.sample()
        status.site?.certificates = [
            .init(server: "a", expires: 1_702_500_000, file: nil, renewalError: "refused", nextTry: 1_700_003_600)
        ]
        let problem = try #require(status.siteProblems.first)
        #expect("\(problem.title)" == "The certificate cannot be renewed")
        #expect("\(problem.remedy)".contains("again at 2023-11-14 23:13:20 UTC"))
        status.giveName()
        status.kill("c")
        #expect(
            status.siteProblems.last.map { "\($0.remedy)".hasPrefix("The certificate authority would not") } == true)
        status.site?.certificates[0].expires = 0
        #expect(status.siteProblems.last.map { "\($0.title)" } == "There is no certificate yet")
    }

    @Test("Servers can fail only if that is true of each of them") func tolerance() {
        #expect((1...7).map { spare(voters: $0) { _ in } } == [0, 0, 1, 1, 2, 2, 3])
        for kind in [.serverDown, .serverSick, .linkMissing, .diskSpace, .certificate, .filesScarce, .serverStarting]
            as [SiteProblem.Kind]
        {
            #expect(spare { Self.cause(kind, &$0) } == 0, "\(kind)")
            #expect(spare(voters: 5) { Self.cause(kind, &$0) } == (kind == .linkMissing ? 2 : 1), "\(kind)")
        }
        #expect(spare { Self.cause(.backupOld, &$0) } == 1)
        #expect(spare { $0["c"].report = nil } == 0, "nothing is known of an earlier release")
    }

    @Test("A report survives its encoding, stays small, and is refused if it is cut") func coding() throws {
        var report = try #require(ClusterStatus.sample()["a"].report)
        (report.failedChecks, report.peerCertificateExpires, report.isLogBlocked) = (["responds: no"], 7, true)
        for problem in [nil, .outOfOrder("no"), .shared(marks: ["x", "y"])] as [PictureStoreProblem?] {
            report.pictureStoreProblem = problem
            #expect(ServerReport(bytes: report.bytes) == report)
            #expect(report.bytes.indices.allSatisfy { ServerReport(bytes: Array(report.bytes[..<$0])) == nil })
        }
        var named = ClusterStatus.sample()
        named.giveName(.nameServers)
        report.name = named["a"].report?.name
        #expect(report.name != nil && ServerReport(bytes: report.bytes + [9]) == report)
        report.name?.serving = Array(repeating: "server", count: 300)
        let long = String(repeating: "€", count: 5_000)
        (report.failedChecks, report.pictureStoreProblem) = (Array(repeating: "x" + long, count: 50), .outOfOrder(long))
        report.heard = (1...500).map { NodeID($0) }
        #expect(report.bytes.count <= 4_096 && ServerReport(bytes: report.bytes) != nil)
    }
}

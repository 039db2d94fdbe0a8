import ClusterStatus
import Localization
import Raft
import SampleStatus
import Testing
import TupleSpace

@testable import BlogModel
@testable import BlogOperations
@testable import BlogStore

@Suite("When a problem is told")
struct ProblemHistoryTests {
    /// A server that looks every two seconds, and remembers what it has told at which minute.
    private struct Watcher {
        var history = ProblemHistory(ProblemTimes())
        var told: [ToldProblem] = []
        var seconds: UInt64 = 0
        var lines: [String] = []

        mutating func watch(for duration: UInt64, _ change: (inout ClusterStatus) -> Void = { _ in }) {
            var status = ClusterStatus.sample()
            change(&status)
            for _ in 0..<duration / 2 {
                history.look(at: status, time: .seconds(seconds))
                let now = WallTime(seconds: 1_700_000_000 + seconds)
                for news in ProblemNews.due(history, told: told, now: now) {
                    lines.append("\((seconds + 30) / 60) \(news.logLine.prefix { $0 != "." })")
                    news.note(in: &told, at: now)
                }
                seconds += 2
            }
        }
    }

    private static let (down, solved) = ("problem: Server c does not answer", "solved: Server c does not answer")

    @Test("after five minutes, again each day, and five minutes after its end") func lasting() {
        var watcher = Watcher()
        watcher.watch(for: 90_000) { $0.kill("c") }
        watcher.watch(for: 3_600)
        #expect(watcher.lines == ["5 \(Self.down)", "1445 \(Self.down)", "1505 \(Self.solved)"])
    }

    @Test("never for restarts, for single sightings, or for an outage of four minutes") func passing() {
        var watcher = Watcher()
        for (down, up, times) in [(6, 60, 100), (2, 2, 1_000), (240, 900, 5)] as [(UInt64, UInt64, Int)] {
            for _ in 0..<times {
                watcher.watch(for: down) { $0.kill("c") }
                watcher.watch(for: up)
            }
            watcher.watch(for: 600)
        }
        #expect(watcher.lines.isEmpty)
    }

    @Test(
        "once, and within ten minutes, if it flaps",
        arguments: [(20, 40), (120, 120), (30, 200), (240, 280)] as [(UInt64, UInt64)])
    func flapping(down: UInt64, up: UInt64) throws {
        var watcher = Watcher()
        for _ in 0..<30 {
            watcher.watch(for: down) { $0.kill("c") }
            watcher.watch(for: up)
        }
        #expect(watcher.lines.count == 1)
        #expect(try #require(watcher.lines.first.flatMap { Int($0.prefix { $0 != " " }) }) <= 10)
    }

    @Test("not for a slow sync each minute, but for disks that stay slow") func slowSyncs() {
        var watcher = Watcher()
        for _ in 0..<20 {
            watcher.watch(for: 10) { $0.slowDisks = ["b", "c"] }
            watcher.watch(for: 50)
        }
        #expect(watcher.lines.isEmpty)
        watcher.watch(for: 600) { $0.slowDisks = ["b", "c"] }
        #expect(watcher.lines.count == 1 && watcher.lines.allSatisfy { $0.hasSuffix("Saving is slow") })
    }

    @Test("twice at most if it flaps slowly") func relapses() {
        var watcher = Watcher()
        for _ in 0..<10 {
            watcher.watch(for: 400) { $0.kill("c") }
            watcher.watch(for: 900)
        }
        #expect(
            watcher.lines.map { $0.drop { $0 != " " }.dropFirst() }
                == [Self.down, Self.solved, Self.down].map { $0[...] })
    }

    @Test("after an hour if it usually ends by itself") func starting() {
        var watcher = Watcher()
        watcher.watch(for: 4_000) { $0.fail(.indexBuilt, at: "c") }
        #expect(watcher.lines == ["60 problem: Server c is starting"])
    }

    @Test("again only after a week if it is a mere warning") func weekly() {
        var watcher = Watcher()
        for _ in 0..<15 {
            watcher.watch(for: 600) { $0.site?.backups.isOnSameDisk = true }
            watcher.seconds += 86_400 - 600
        }
        let line = "problem: The backups are only on the server’s own disk"
        #expect(watcher.lines == ["5 \(line)", "10085 \(line)", "20165 \(line)"])
    }

    @Test("after an hour if no admin can be reached") func unreachable() {
        var watcher = Watcher()
        watcher.watch(for: 4_000) { $0.site?.lacksAdminContact = true }
        #expect(watcher.lines == ["60 problem: No admin can be reached"])
    }

    @Test("and a kind of a later release is not called solved") func laterKind() {
        var watcher = Watcher()
        watcher.told = ["no-coffee", "clock c"].map {
            ToldProblem(key: $0, title: .init(verbatim: $0), servers: [], isWarning: false, time: .epoch)
        }
        watcher.watch(for: 600)
        #expect(watcher.lines == ["5 solved: clock c"])
    }

    @Test(
        "and release 0.6.0 cannot read the record of a kind that it lacks",
        arguments: [.adminUnreachable, .backupKept, .backupRefused, .backupOld] as [SiteProblem.Kind])
    func earlierRelease(_ kind: SiteProblem.Kind) {
        let told = ToldProblem(key: kind.rawValue, title: "Wait.", servers: [], isWarning: true, time: .epoch)
        #expect(ToldProblem(told.fields) == told)
        #expect((told.fields.last?.entries?["title"] != nil) == (kind == .backupOld))
    }

    @Test("with the address of a dead server, and the way on if it is gone for good") func letter() throws {
        func text(killing kill: (inout ClusterStatus) -> Void) throws -> String {
            var status = ClusterStatus.sample()
            status["c"].member.peerAddress = "192.0.2.3:7440"
            kill(&status)
            let problem = try #require(status.siteProblems.first)
            #expect(!"\(problem.title) \(problem.consequence) \(problem.remedy)".contains("192.0.2.3"))
            #expect(problem.command?.contains("replace") == false)
            let mailbox = Mailbox(of: "alice", address: "alice@example.org", language: "en")
            let letter = ProblemNews.problem(problem, former: nil).letter(to: mailbox)
            return letter.paragraphs.map { "\($0)" }.joined()
        }
        let (one, two) = (try text { $0.kill("c") }, try text { $0.kill("b", "c") })
        #expect([one, two].allSatisfy { $0.contains("Server c has the address 192.0.2.3:7440.") })
        #expect(one.contains("sudo starling cluster replace c") && two.contains("starling operator recover"))
    }

    @Test("again at once if a warning comes true") func worse() {
        var watcher = Watcher()
        watcher.watch(for: 600) { $0.memoryShare = 0.85 }
        watcher.watch(for: 600) { $0.conditions = [.memoryFull] }
        watcher.watch(for: 600) { $0.memoryShare = 0.85 }
        #expect(watcher.lines == ["5 problem: The memory is nearly full", "10 problem: The memory is full"])
    }

    @Test("and it is not solved while its server is silent, or the site cannot be read") func hidden() {
        var watcher = Watcher()
        watcher.watch(for: 600) {
            $0.fail(.diskHasRoom, at: "c")
            $0.site?.backups.missing = .gone
        }
        watcher.watch(for: 600) { $0.site = nil }
        watcher.watch(for: 600) { $0.kill("c") }
        watcher.watch(for: 600)
        #expect(
            watcher.lines.filter { $0.contains("solved") }.sorted() == [
                "25 solved: The last backup is gone", "35 \(Self.solved)", "35 solved: The disk of server c is full",
            ])
    }

    @Test("and a second fault that hides it does not make it one that has returned") func secondFault() {
        var watcher = Watcher()
        watcher.watch(for: 600) { $0.kill("c") }
        watcher.watch(for: 600) { $0.kill("b", "c") }
        watcher.watch(for: 60) { $0.kill("c") }
        watcher.watch(for: 600)
        #expect(watcher.lines.suffix(2) == ["25 solved: Too few servers", "26 \(Self.solved)"])
    }

    @Test("and a pause of this process does not count as a time without it") func standstill() {
        var watcher = Watcher()
        watcher.watch(for: 600) { $0.site?.backups.missing = .gone }
        watcher.seconds += 600
        watcher.history.noteStandstill(at: .seconds(watcher.seconds))
        watcher.watch(for: 600)
        #expect(watcher.lines.last == "25 solved: The last backup is gone")
    }
}

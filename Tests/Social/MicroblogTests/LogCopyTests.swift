@testable import BlogOperations
import ClusterStatus
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import Waiting

@Suite("The copy of the log, as admins see it")
struct LogCopyTests {
    private func repeatRounds(_ server: BackupServer, until what: String, _ isDone: (String?) -> Bool) async throws {
        try await eventually(what) {
            try await server.copy.round()
            return isDone(try await server.health.facts.logCopyError)
        }
    }

    @Test("A place that fails or hangs is reported once, until the copy has caught up", arguments: [false, true])
    func behind(hangs: Bool) async throws {
        try await TestMicroblog.use { test in
            let server = BackupServer(test.microblog, timeout: .milliseconds(50))
            server.store.change { ($0.hangs, $0.fails) = (hangs, !hangs) }
            try await repeatRounds(server, until: "admins are warned") { $0 != nil }
            try await server.copy.round()
            #expect(server.store.warnings.count { $0.contains("the copy of the log in /backups is behind") } == 1)
            #expect(!server.copy.isCurrent)
            server.store.change { ($0.hangs, $0.fails) = (false, false) }
            try await repeatRounds(server, until: "the warning is withdrawn") { $0 == nil }
            #expect(server.copy.isCurrent)
        }
    }

    @Test("A gap asks for one extra backup, and not for another at once")
    func gap() async throws {
        try await TestMicroblog.use { test in
            let (server, now) = (BackupServer(test.microblog, CountedBackups(isNamed: false)), test.microblog.clock.now)
            server.store.change { $0.log = .interrupted("an entry is gone") }
            for second: UInt64 in 0..<10 {
                try await server.copy.round()
                try await server.look(now + .seconds(second))
            }
            let health = try await server.health
            #expect(health.facts.logCopyError?.contains("an entry is gone") == true)
            #expect(health.last?.file.hasSuffix("-extra.snapshot") == true && server.store.steps == ["make", "rotate"])
        }
    }

    @Test("A copy that has diverged begins one new history with a backup, which is a problem until an admin accepts it")
    func rollback() async throws {
        try await TestMicroblog.use { test in
            let (server, database) = (BackupServer(test.microblog), test.microblog.database)
            let first = try await database.history(in: "c1")
            server.store.change { $0.log = .diverged("it is ahead") }
            try await server.copy.round()
            let second = try await database.history(in: "c1")
            try await database.beginHistory(after: first)
            #expect(try await database.history(in: "c1") == second, "another server was first")
            #expect(second != first && second.isOfSameSite(as: first))
            try await server.look(test.microblog.clock.now)
            let health = try await server.health
            #expect(health.facts.isRolledBack && health.last?.file.hasSuffix("-extra.snapshot") == true)
            try await server.service.accept(.rollback, by: try await test.signIn("alice"))
            #expect(try await !server.health.facts.isRolledBack)
        }
    }

    @Test("Files of media that cannot be copied are reported until they are")
    func media() async throws {
        try await TestMicroblog.use { test in
            let server = BackupServer(test.microblog)
            server.store.change { $0.log = .lacksMedia(2) }
            try await repeatRounds(server, until: "admins are warned") { $0?.contains("cannot be read (2)") == true }
            server.store.change { $0.log = .current }
            try await repeatRounds(server, until: "the warning is withdrawn") { $0 == nil }
        }
    }

    @Test("A stopping server says so if it cannot copy its last changes")
    func stop() async throws {
        try await TestMicroblog.use { test in
            let server = BackupServer(test.microblog)
            try await server.copy.round()
            server.store.change { $0.fails = true }
            await server.copy.copyBeforeStop()
            #expect(server.store.warnings.contains { $0.contains("may be missing in /backups: the disk is full") })
            server.store.change { ($0.fails, $0.log) = (false, .interrupted("an entry is gone")) }
            await server.copy.copyBeforeStop()
            #expect(server.store.warnings.contains { $0.contains("may be missing in /backups: an entry is gone") })
        }
    }
}

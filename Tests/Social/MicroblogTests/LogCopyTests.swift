@testable import BlogOperations
@testable import Microblog
@testable import MicroblogFixtures
import Synchronization
import Testing
import Waiting

@Suite("The copy of the log, as admins see it")
struct LogCopyTests {
    private func use(_ body: (Microblog, CountedBackups, LogCopyService) async throws -> Void) async throws {
        let store = CountedBackups(isNamed: false)
        try await TestMicroblog.use {
            $0.backups = store
        } _: { test in
            let blog = test.microblog
            try await blog.site.remember(Backup(file: "/backups/first", machine: "atlas"))
            try await body(
                blog, store, LogCopyService(database: blog.database, backups: blog.backups, timeout: .milliseconds(50))
            )
        }
    }

    @Test("A place that fails or hangs is reported once, until the copy has caught up", arguments: [false, true])
    func behind(hangs: Bool) async throws {
        try await use { blog, store, copy in
            if hangs { store.hangs.withLock { $0 = true } } else { store.fails.withLock { $0 = true } }
            try await eventually("admins are warned") {
                _ = await copy.round()
                return try await blog.site.backupProblem()?.concernsLog == true
            }
            _ = await copy.round()
            #expect(
                store.warnings.count { $0.contains("the copy of the log in /backups is behind") } == 1
                    && !copy.isCurrent)
            store.hangs.withLock { $0 = false }
            store.fails.withLock { $0 = false }
            try await eventually("the warning is withdrawn") {
                _ = await copy.round()
                return try await blog.site.backupProblem() == nil
            }
            #expect(copy.isCurrent)
        }
    }

    @Test("A gap asks for one extra backup, and not for another at once")
    func gap() async throws {
        try await use { blog, store, copy in
            store.logState.withLock { $0 = .interrupted("an entry is gone") }
            try await eventually("a backup is wanted") { await copy.round() }
            #expect(try await blog.site.backupProblem()?.text.contains("an entry is gone") == true)
            await blog.backups.makeExtra()
            let (last, problem) = (try await blog.site.lastBackup(), try await blog.site.backupProblem())
            #expect(last?.file.hasSuffix("-extra.snapshot") == true && problem == nil)
            #expect(await !copy.round())
        }
    }

    @Test("Files of media that cannot be copied are reported until they are")
    func media() async throws {
        try await use { blog, store, copy in
            store.logState.withLock { $0 = .lacksMedia(2) }
            try await eventually("admins are warned") {
                _ = await copy.round()
                return try await blog.site.backupProblem()?.text.contains("media cannot be read (2)") == true
            }
            store.logState.withLock { $0 = .current }
            try await eventually("the warning is withdrawn") {
                _ = await copy.round()
                return try await blog.site.backupProblem() == nil
            }
        }
    }

    @Test("A stopping server says so if it cannot copy its last changes")
    func stop() async throws {
        try await use { _, store, copy in
            try await eventually("the copy is current") { await !copy.round() && copy.isCurrent }
            store.fails.withLock { $0 = true }
            await copy.copyBeforeStop()
            #expect(store.warnings.contains { $0.contains("may be missing in /backups: the disk is full") })
            store.fails.withLock { $0 = false }
            store.logState.withLock { $0 = .interrupted("an entry is gone") }
            await copy.copyBeforeStop()
            #expect(store.warnings.contains { $0.contains("may be missing in /backups: an entry is gone") })
        }
    }
}

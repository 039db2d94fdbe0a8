import FileSystems
import Simulation
import Testing

@testable import Storage

@Suite("A damaged database")
struct DamageTests {
    private static let transactions = 14
    private static let page = PageFormat.pageBytes

    /// - Parameter inLog: whether the last transactions are synced in the log. Otherwise the log is empty.
    private func filled(inLog: Bool = false, mutation: DatabaseFile.Mutation? = nil) throws -> Ledger {
        let ledger = try Ledger(seed: 1, mutation: mutation)
        let database = try SQLiteDatabase(ledger.open())
        for number in 1...Self.transactions {
            try ledger.commit(number, to: database)
            if number == Self.transactions - (inLog ? 2 : 0) { #expect(try database.checkpoint()) }
        }
        try database.execute("PRAGMA wal_checkpoint(PASSIVE)")
        return ledger
    }

    private enum Outcome: Equatable {
        case right
        case wrong
        case damage(String, page: Int?)
    }

    private func outcome(_ read: () throws(StorageError) -> Int?) -> Outcome {
        do {
            return try read() == Self.transactions ? .right : .wrong
        } catch {
            guard case .damage = error.cause else { return .wrong }
            return .damage(error.path, page: error.page)
        }
    }

    /// Reads the database with a changed file, and puts the file back.
    private func outcome(_ ledger: Ledger, _ path: String, _ change: (inout [UInt8]) -> Void) throws -> Outcome {
        let original = try ledger.bytes(of: path)
        var bytes = original
        change(&bytes)
        try ledger.replace(path, by: bytes)
        let result = outcome(ledger.transactions)
        try ledger.replace(path, by: original)
        return result
    }

    enum Fault: CaseIterable {
        case flippedFirstByte, flippedByte, flippedChecksum, zeroed, misplaced

        func apply(to bytes: inout [UInt8], page: Range<Int>, other: Range<Int>) {
            switch self {
            case .flippedFirstByte: bytes[page.lowerBound] ^= 1
            case .flippedByte: bytes[page.upperBound - 50] ^= 4
            case .flippedChecksum: bytes[page.upperBound - 1] ^= 128
            case .zeroed: bytes.replaceSubrange(page, with: repeatElement(0, count: page.count))
            case .misplaced: bytes.replaceSubrange(page, with: Array(bytes[other]))
            }
        }
    }

    private func outcomes(of fault: Fault, inEachPageOf ledger: Ledger) throws -> [Outcome] {
        let count = try ledger.bytes(of: Ledger.path).count / Self.page
        func range(_ index: Int) -> Range<Int> { index * Self.page..<(index + 1) * Self.page }
        return try (0..<count).map { index in
            try outcome(ledger, Ledger.path) {
                fault.apply(to: &$0, page: range(index), other: range((index + 1) % count))
            }
        }
    }

    @Test("names the damaged page, whatever its kind", arguments: Fault.allCases)
    func pages(fault: Fault) throws {
        let ledger = try filled()
        let bytes = try ledger.bytes(of: Ledger.path)
        // Inner pages and leaves of tables and indexes. Overflow pages and those of the free list begin with 0.
        #expect(Set(stride(from: Self.page, to: bytes.count, by: Self.page).map { bytes[$0] }) == [0, 2, 5, 10, 13])
        let free = Int(try SQLiteDatabase(ledger.open()).run("PRAGMA freelist_count")[0])
        #expect(free > 0)
        let outcomes = try outcomes(of: fault, inEachPageOf: ledger)
        for (number, outcome) in zip(1..., outcomes) where outcome != .right {
            #expect(outcome == .damage(Ledger.path, page: number))
        }
        // SQLite reads no free page but the one that lists the others.
        #expect(outcomes.count { $0 == .right } == free - 1)
    }

    @Test("gives wrong answers without its checksums")
    func withoutChecksums() throws {
        #expect(try outcomes(of: .flippedByte, inEachPageOf: filled(mutation: .ignoresChecksums)).contains(.wrong))
    }

    private static func frame(_ number: Int) -> Range<Int> {
        let start = PageFormat.logHeaderBytes + (number - 1) * PageFormat.frameBytes
        return start..<start + PageFormat.frameBytes
    }

    private func frames(of ledger: Ledger) throws -> Int {
        try ledger.bytes(of: Ledger.logPath).count / PageFormat.frameBytes
    }

    @Test("names a damaged frame of the synced log, and does not take it for the log's end", arguments: Fault.allCases)
    func log(fault: Fault) throws {
        let ledger = try filled(inLog: true)
        let count = try frames(of: ledger)
        #expect(count > 5 && outcome(ledger.transactions) == .right)
        for number in 1...count {
            let found = try outcome(ledger, Ledger.logPath) {
                fault.apply(to: &$0, page: Self.frame(number), other: Self.frame(number % count + 1))
            }
            #expect(found == .damage(Ledger.logPath, page: number))
        }
    }

    @Test("notices each flipped byte in the log's header, and in the synced lengths")
    func headers() throws {
        let ledger = try filled(inLog: true)
        let lengths = SyncedState.sharedBytes
        for (path, count) in [(Ledger.logPath, PageFormat.logHeaderBytes), (Ledger.syncedPath, lengths)] {
            for offset in 0..<count { #expect(try outcome(ledger, path) { $0[offset] ^= 1 } == .damage(path, page: 1)) }
        }
    }

    @Test("names a page of the log that is damaged while the database is open, and never copies it")
    func openLog() throws {
        let ledger = try filled()
        let file = try ledger.open()
        let writer = try SQLiteDatabase(file)
        try ledger.commit(Self.transactions + 1, to: writer)
        let before = try ledger.bytes(of: Ledger.path)
        // The first frame has the first page, which every transaction changes.
        #expect(ledger.disk.rot(Ledger.logPath, at: Self.frame(1).upperBound - 50))
        let expected = StorageError(Ledger.logPath, page: 1, .damage("its checksum is wrong"))
        #expect(throws: expected) { try writer.checkpoint() }
        #expect(throws: expected) { try ledger.transactions(in: SQLiteDatabase(file)) }
        #expect(try ledger.bytes(of: Ledger.path) == before)
        #expect(expected.description == "page 1 of data/ledger-wal is damaged: its checksum is wrong")
    }

    @Test("names the first missing page of a file that was cut, also to nothing")
    func cut() throws {
        let (ledger, logged) = (try filled(), try filled(inLog: true))
        for length in stride(from: 0, to: try ledger.bytes(of: Ledger.path).count, by: Self.page / 2) {
            let found = try outcome(ledger, Ledger.path) { $0 = Array($0.prefix(length)) }
            #expect(found == .damage(Ledger.path, page: length / Self.page + 1))
        }
        for number in 1...(try frames(of: logged)) {
            let length = number == 1 ? 0 : Self.frame(number).lowerBound + number % 2 * 100
            let found = try outcome(logged, Ledger.logPath) { $0 = Array($0.prefix(length)) }
            #expect(found == .damage(Ledger.logPath, page: number))
        }
    }

    @Test("names a page that is cut off while the database is open")
    func cutWhileOpen() throws {
        let ledger = try filled()
        let file = try ledger.open()
        try ledger.commit(Self.transactions, to: SQLiteDatabase(file))
        try ledger.replace(Ledger.logPath, by: [])
        let found = outcome { () throws(StorageError) in try ledger.transactions(in: SQLiteDatabase(file)) }
        guard case .damage(Ledger.logPath, page: _?) = found else { throw StorageError("", .damage("\(found)")) }
    }

    @Test("looks empty after a cut without its synced lengths")
    func withoutLengths() throws {
        let ledger = try Ledger(seed: 1, mutation: .ignoresSyncedLengths)
        try ledger.commit(1, to: SQLiteDatabase(ledger.open()))
        try ledger.replace(Ledger.logPath, by: [])
        #expect(try ledger.transactions() == 0)
    }

    @Test("names a missing file, and a page that the disk cannot read")
    func unreadable() throws {
        for path in [Ledger.logPath, Ledger.syncedPath] {
            let ledger = try filled()
            try ledger.disk.remove(path)
            #expect(#expect(throws: StorageError.self) { try ledger.transactions() }?.path == path)
        }
        let ledger = try filled()
        #expect(ledger.disk.makeUnreadable(Ledger.path, at: UInt64(Self.page + 9)))
        let error = #expect(throws: StorageError.self) { try ledger.transactions() }
        #expect(error?.description.hasPrefix("cannot read page 2 of data/ledger: ") == true)
    }

    @Test("names the page for which a full disk has no room, and keeps all earlier commits")
    func full() throws {
        var paths: Set<String> = []
        for capacity in stride(from: UInt64(8_000), to: 120_000, by: 3_000) {
            let ledger = try Ledger(seed: capacity)
            ledger.disk.setCapacity(capacity)
            var committed = 0
            let error = try #require(throws: StorageError.self) {
                let database = try SQLiteDatabase(ledger.open())
                try database.execute("PRAGMA wal_autocheckpoint = 8")
                while committed < 200 {
                    try ledger.commit(committed + 1, to: database)
                    committed += 1
                }
            }
            guard case .fileSystem(let cause) = error.cause else { throw error }
            #expect(cause.isNoSpace && error.page != nil)
            paths.insert(error.path)
            // The last commit counts if only its checkpoint failed.
            #expect(try ledger.transactions() == committed + (error.path == Ledger.path ? 1 : 0))
        }
        #expect(paths.isSuperset(of: [Ledger.path, Ledger.logPath]))
    }
}

import Blobs
import ByteCoding
import Foundation
import Microblog
import Raft
import Synchronization
import Testing
import TupleSpace
import Waiting
@testable import WriteAheadLog
@testable import starling

/// The log of a cluster, whose entries each write one tuple.
final class LogInMemory: LogSource {
    struct State {
        var entries: [Entry] = []
        /// The number of entries that a snapshot has replaced.
        var compacted = 0
        var now = WallTime(seconds: 1_798_167_600)
        var hasLeader = true
        var media: [BlobID: [UInt8]] = [:]
        var canReadMedia = true
    }

    let state = Mutex(State())
    var now: WallTime { state.withLock { $0.now } }
    var all: [Entry] { state.withLock { $0.entries } }

    func append(_ value: Value = .string("a post"), to space: String = "blog") {
        var (writer, batch) = (ByteWriter(), BatchWriter())
        TupleSpace.Operation.write(space: space, tuple: Tuple([value])).encode(into: &writer)
        writer.bytes.withUnsafeBytes { batch.append(CommandHeader(session: SessionID(1), sequence: 1), operation: $0) }
        state.withLock { state in
            state.now = state.now + .seconds(1)
            let payload = batch.finish(leaseTime: 0, wallStamp: state.now.milliseconds)
            state.entries.append(
                Entry(index: LogIndex(1) + state.entries.count, term: Term(1), kind: .command, payload: payload))
        }
    }

    func entries(after index: LogIndex, maximumBytes: Int) async throws -> LogSource.Applied {
        state.withLock { state in
            (
                index.rawValue < state.compacted ? nil : state.entries.filter { $0.index > index },
                .zero + state.entries.count, UInt64(state.entries.count)
            )
        }
    }
    func isCurrent() async -> Bool { state.withLock { $0.hasLeader } }
    func media(_ id: BlobID) async throws -> [UInt8]? {
        guard state.withLock({ $0.canReadMedia }) else { throw CLIError(.failed, "out of order") }
        return state.withLock { $0.media[id] }
    }
}

@Suite("The copied log")
struct CopiedLogTests {
    private final class Site {
        let directory: TemporaryDirectory
        let source = LogInMemory()
        var history = SiteHistory(of: "\(ClusterID(1))")
        var last = ""
        var limits = LogCopier.Limits(standby: .seconds(-9), checkPause: .zero)
        var folder: BackupPlace { BackupPlace(folder: directory.path) }

        init() throws { directory = try TemporaryDirectory() }

        /// Only its header is read here.
        @discardableResult
        func backUp(of cluster: ClusterID = ClusterID(1)) throws -> String {
            source.append()
            let header = FileHeader(
                magic: .snapshot, cluster: cluster, node: NodeID(1), fields: (UInt64(source.all.count), 1, 0, 0))
            last = "\(directory.path)/\(SavedBackup.name(at: source.now))"
            try Data(header.encoded()).write(to: URL(fileURLWithPath: last))
            return last
        }

        func copier() -> LogCopier { LogCopier(to: folder, from: source, limits: limits) }

        @discardableResult
        func copy(_ copier: LogCopier, turn: Int = 0) async throws -> LogCopyState {
            try await copier.copy(history, backups: [last], turn: turn)
        }

        func log() async throws -> CopiedLog { CopiedLog(history, try await folder.logFiles(of: history, from: .zero)) }

        /// The entries that a replay finds after an index.
        func entries(after index: UInt64) async throws -> [Entry] {
            var found: [Entry] = []
            for file in try await log().chain(after: LogIndex(index)) {
                found += try await folder.pieces([file])[0].entries.filter {
                    $0.index > found.last?.index ?? LogIndex(index)
                }
            }
            return found
        }
    }

    @Test("Any damaged or missing byte ends a piece before its entry")
    func damage() throws {
        let site = try Site()
        for _ in 0..<3 { site.source.append() }
        let entries = site.source.all
        var piece = LogPiece(history: site.history, first: LogIndex(1), entries: entries, time: site.source.now)
        let plain = piece.encoded()
        #expect(LogPiece.read(plain.bytes, of: plain.file) == .init(entries: entries, isSound: true))
        piece.digest = 7
        let (file, bytes) = piece.encoded()
        #expect(LogFile(name: file.name) == file && bytes.starts(with: plain.bytes))
        #expect(LogPiece.read(bytes, of: file) == .init(entries: entries, digest: 7, isSound: true))
        var counts: Set<Int> = []
        for offset in bytes.indices {
            var flipped = bytes
            flipped[offset] ^= 1 << (offset % 8)
            for damaged in [flipped, Array(bytes[..<offset])] {
                let read = LogPiece.read(damaged, of: file)
                #expect(entries.starts(with: read.entries) && !read.isSound && read.digest == nil)
                counts.insert(read.entries.count)
            }
        }
        #expect(counts == [0, 1, 2, 3])
        for other in [
            file.name + ".tmp", "notes.txt", "a-b-0-1-2-3-4.log", file.name.replacing(".log", with: ".media"),
        ] {
            #expect(LogFile(name: other) == nil, "\(other)")
        }
    }

    @Test("Nothing is copied without a backup of this cluster, and small pieces go a day after their merge")
    func merging() async throws {
        let site = try Site()
        site.limits.piecesPerMerge = 4
        let copier = site.copier()
        try site.backUp(of: ClusterID(2))
        #expect(try await site.copy(copier) == .withoutBackup)
        try site.backUp()
        for _ in 0..<9 {
            site.source.append()
            #expect(try await site.copy(copier) == .current)
        }
        #expect(try await site.log().pieces.count == 9)
        site.source.state.withLock { ($0.now, $0.hasLeader) = ($0.now + .hours(25), false) }
        try await site.copy(site.copier())
        try await eventually("they are deleted") { try await site.log().pieces.map(\.last.rawValue) == [6, 10, 11] }
        #expect(try await site.folder.pieces(site.log().pieces).map(\.digest) == [6, 10, 11])
        #expect(try await site.entries(after: 2) == Array(site.source.all[2...]))
    }

    @Test("An idle site writes one file in a quarter of an hour, and none without a leader")
    func idle() async throws {
        let site = try Site()
        try site.backUp()
        site.source.append()
        let copier = site.copier()
        for hasLeader in [true, false] {
            for _ in 0..<61 {
                try await site.copy(copier)
                site.source.state.withLock { ($0.now, $0.hasLeader) = ($0.now + .minutes(1), hasLeader) }
            }
            #expect(try await site.log().pieces.count == 5)
        }
        #expect(try await site.log().time(at: LogIndex(2)) == site.source.now - .minutes(62))
    }

    @Test("A second server copies only what the first has left, and stands back when that returns")
    func takingOver() async throws {
        let site = try Site()
        try site.backUp()
        let (first, second) = (site.copier(), site.copier())
        for step in 0..<9 {
            site.source.append()
            if !(3..<6).contains(step) { try await site.copy(first) }
            try await site.copy(second, turn: 1)
            #expect(try await site.entries(after: 1) == Array(site.source.all[1...]))
        }
        #expect(try await site.log().pieces.count == 9)
    }

    @Test("A gap or the limit stops the copy until there is a new backup", arguments: [false, true])
    func interruption(isFull: Bool) async throws {
        let site = try Site()
        site.limits.bytes = 1_000
        try site.backUp()
        let copier = site.copier()
        var states: [LogCopyState] = []
        for _ in 0..<12 {
            site.source.append()
            if !isFull { site.source.state.withLock { $0.compacted = 2 } }
            states.append(try await site.copy(copier))
        }
        #expect(states.contains(.nearlyFull) == isFull)
        guard case .interrupted(let reason) = states[11] else { throw CLIError(.failed, "\(states)") }
        #expect(reason.contains(isFull ? "exceed" : "no longer has the entry at log index 2"))
        #expect(try await site.log().files.map(\.byteCount).reduce(0, +) < 1_200)
        try site.backUp()
        site.source.append()
        #expect(try await site.copy(copier) == .current)
        #expect(try await site.entries(after: 14) == [site.source.all[14]])
    }

    @Test("The log rotates with its backups, and a server that lags deletes none of it")
    func rotation() async throws {
        let site = try Site()
        let copier = site.copier()
        var backups: [String] = []
        for _ in 0..<3 {
            backups.append(try site.backUp())
            site.source.append()
            try await site.copy(copier)
        }
        try FileManager.default.removeItem(atPath: backups[0])
        let other = LogFile(
            SiteHistory(of: "\(ClusterID(2))"), last: LogIndex(1), .media(BlobID(of: [1])), byteCount: 1)
        try await site.folder.files.save([1], as: other.path)
        let behind = LogInMemory()
        behind.state.withLock { $0.hasLeader = false }
        #expect(try await site.copy(LogCopier(to: site.folder, from: behind)) == .undecided)
        #expect(try await site.log().pieces.count == 3)
        try await site.copy(site.copier())
        try await eventually("the oldest is deleted") { try await site.log().pieces.map(\.last.rawValue) == [4, 6] }
        #expect(try await site.folder.content(of: other) == [1], "it is of another site")
    }

    @Test(
        "A server that was put back writes nothing to a copy that is ahead of it or different, also if it kept its memory",
        arguments: [0, 3, 5], [false, true])
    func rollback(laterEntries: Int, keepsMemory: Bool) async throws {
        let site = try Site()
        try site.backUp()
        site.source.append()
        let image = site.copier()
        try await site.copy(image)
        for _ in 0..<3 { site.source.append() }
        try await site.copy(site.copier())
        let files = try await site.log().files
        site.source.state.withLock { $0.entries.removeLast(3) }
        // A server that has nothing to copy does not look.
        for _ in 0..<max(laterEntries, keepsMemory ? 1 : 0) { site.source.append() }
        let state = try await site.copy(keepsMemory ? image : site.copier())
        guard case .diverged(let reason) = state else { throw CLIError(.failed, "\(state)") }
        #expect(reason.contains(laterEntries == 0 ? "reaches log index 5" : "another entry at log index 5"))
        #expect(try await site.log().files == files)
    }

    @Test("A new site with the plan of an earlier one continues neither its backup nor its log")
    func samePlan() async throws {
        let site = try Site()
        for _ in 0..<2 { site.source.append() }
        let (old, first) = (try site.backUp(), site.history)
        for _ in 0..<5 { site.source.append() }
        try await site.copy(site.copier())
        site.source.state.withLock { $0.entries = [] }
        site.history = SiteHistory(of: first.cluster, settings: [Founding.fields(at: site.source.now)])
        let new = try site.backUp()
        for _ in 0..<3 { site.source.append() }
        #expect(try await site.copy(site.copier()) == .current)
        #expect(try await site.entries(after: 1) == Array(site.source.all[1...]))
        let ends = try await BackupCatalog(of: site.folder).ends
        #expect(
            ends.map(\.history) == [site.history, first] && ends.map(\.backup) == [new, old].map(UserDirectories.name))
    }

    @Test("Media are copied once, also after they could not be read, and only for the site's own records")
    func media() async throws {
        let site = try Site()
        try site.backUp()
        let copier = site.copier()
        let (own, foreign) = (BlobID(of: [1]), BlobID(of: [2]))
        site.source.state.withLock { ($0.media, $0.canReadMedia) = ([own: [1], foreign: [2]], false) }
        site.source.append(.map(["blob": .string("\(foreign)")]), to: "jobs")
        site.source.append(.map(["blob": .string("\(own)")]), to: BlogSpaces.media)
        #expect(try await site.copy(copier) == .lacksMedia(1))
        #expect(try await site.entries(after: 1).count == 2)
        site.source.state.withLock { $0.canReadMedia = true }
        #expect(try await site.copy(copier) == .current)
        site.source.append(.map(["blob": .string("\(own)")]), to: BlogSpaces.media)
        try await site.copy(copier)
        #expect(try await site.log().files.compactMap(\.media) == [own])
    }
}

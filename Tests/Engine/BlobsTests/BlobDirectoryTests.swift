import FileSystems
import Simulation
import Testing

@testable import Blobs

@Suite("Files of blobs")
struct BlobDirectoryTests {
    private let content = bytes(1_300_000)
    private var id: BlobID { BlobID(of: content) }

    private func directory(_ files: SimulatedFileSystem, keeping kept: UInt64 = 0) -> BlobDirectory<SimulatedFileSystem>
    {
        BlobDirectory("data/blobs", files: files, freeBytesKept: kept)
    }

    @Test("The free space of a real disk is known before the first blob is stored")
    func knownRoom() {
        func room(keeping kept: UInt64) -> UInt64? {
            BlobDirectory("/tmp/no-blobs-yet", files: PosixFileSystem(), freeBytesKept: kept).room
        }
        #expect(room(keeping: 0) ?? 0 > 0)
        #expect(room(keeping: .max) == 0)
    }

    @Test("An operator is told once that the disk is nearly full, and once that it is not any more")
    func warning() {
        var warning = DiskWarning()
        let rooms: [UInt64] = [2 << 30, 900 << 20, 800 << 20, 1_100 << 20, 2 << 30, 2 << 30, 0]
        let told = rooms.map { warning.sentence(room: $0) }
        #expect(told.map { $0 != nil } == [false, true, false, false, true, false, true])
        #expect(told[1]?.contains("nearly full: there is room for 900 MiB") == true)
    }

    @Test("Whenever the machine stops, a file is there as a whole or not at all")
    func crashes() throws {
        let content = bytes(2_000)
        let id = BlobID(of: content)
        let clean = SimulatedFileSystem(seed: 1)
        var whole = directory(clean)
        try whole.add(content, as: id)
        let changes = clean.changeCount
        for count in 0...changes {
            for loss in SimulatedFileSystem.CrashLoss.allCases {
                let files = SimulatedFileSystem(seed: UInt64(count))
                files.endProcess(after: count)
                var directory = directory(files)
                let isDone = (try? directory.add(content, as: id)) != nil
                files.crash(loss)
                var next = self.directory(files)
                let found = try next.list()
                #expect(found == [id] || found.isEmpty && !isDone)
                if let file = try next.open(id) { #expect(try BlobDirectory<SimulatedFileSystem>.isSound(file, id)) }
                #expect(try files.list("data/blobs/" + id.description.prefix(2)).allSatisfy { !$0.hasSuffix(".tmp") })
            }
        }
    }

    @Test("A blob that arrives in pieces gets its name only if its hash matches")
    func received() throws {
        let files = SimulatedFileSystem(seed: 1)
        var directory = directory(files)
        #expect(try directory.list().isEmpty)
        try directory.write([9, 9, 9], at: 0, of: id, isFirst: true)
        #expect(try !directory.finish(id))
        #expect(try directory.open(id) == nil)
        let half = content.count / 2
        try directory.write(Array(content[half...]), at: UInt64(half), of: id, isFirst: true)
        try directory.write(Array(content[..<half]), at: 0, of: id, isFirst: false)
        #expect(try directory.finish(id))
        files.crash(.everything)
        #expect(try self.directory(files).open(id)?.readAll() == content)
        #expect(directory.tallies.bytes == content.count && directory.tallies.count == 1)
        try directory.remove(id)
        try directory.remove(id)
        #expect(try directory.open(id) == nil && directory.tallies.bytes == 0)
    }

    @Test("On a nearly full disk, new blobs are refused while blobs fetched from other servers are still stored")
    func room() throws {
        let files = SimulatedFileSystem(seed: 1, capacity: 2_300_000)
        var directory = directory(files, keeping: 1_200_000)
        do {
            try directory.add(content, as: id)
            Issue.record("it was taken")
        } catch {
            #expect(error.isNoSpace)
        }
        try directory.write(content, at: 0, of: id, isFirst: true)
        #expect(try directory.finish(id))
    }
}

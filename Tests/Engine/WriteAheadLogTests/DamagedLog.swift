import Raft
import Simulation
import Testing

@testable import WriteAheadLog

/// A stopped server whose segments a test damages. It has a secret, like the servers of all releases.
struct DamagedLog {
    typealias Place = (file: String, range: Range<Int>)

    var server: Server

    init(seed: UInt64 = 1, _ history: (Server, SimulatedLog) throws -> Void) throws {
        server = Server(seed: seed, options: tinyOptions)
        server.secret = 77
        try history(server, try server.open().log)
        server.files.crash(.everything)
    }

    /// Another disk with the same files.
    func copy(seed: UInt64 = 1) throws -> DamagedLog {
        var copy = self
        copy.server = Server(seed: seed, options: tinyOptions)
        copy.server.secret = server.secret
        try copy.server.files.createDirectory(testPath)
        for name in try server.names { try copy.server.replace(name, try server.contents(name)) }
        return copy
    }

    /// All records, without their padding.
    func records() throws -> [(record: LogInspection.Record, place: Place)] {
        try LogInspection.inspect(testPath, files: server.files).segments.flatMap { segment in
            segment.records.map {
                ($0, (segment.file, $0.offset..<$0.offset + RecordHeader.byteCount + $0.payloadBytes))
            }
        }
    }

    func place(ofEntry index: UInt64) throws -> Place {
        try #require(try records().last { $0.record.kind == "entry" && $0.record.index == index }).place
    }

    func rot(entry index: UInt64) throws {
        let place = try place(ofEntry: index)
        server.files.rot(place.file, at: place.range.upperBound - 1)
    }

    func erase(_ place: Place) throws {
        let file = try server.files.open(place.file, .update)
        try file.write([UInt8](repeating: 0, count: place.range.count), at: UInt64(place.range.lowerBound))
        try file.syncData()
    }

    func remove(_ file: String) throws {
        try server.files.remove(file)
        try server.files.syncDirectory(testPath)
    }

    func salvage() throws -> LogSalvage {
        server.files.crash(.nothing)
        let directory = try server.directory()
        defer { directory.close() }
        return try LogSalvage.read(
            testPath, of: try #require(directory.identity), first: testConfiguration,
            snapshots: try SnapshotStore(directory), files: server.files)
    }

    static let vote = HardState(term: Term(1), vote: NodeID(2))
    static func entries(_ indices: ClosedRange<UInt64>) -> [Entry] { indices.map { entry($0, bytes: 700) } }

    /// The entries up to `last` in several segments, and a snapshot at 60, whose mark follows entry 60.
    static func long(last: UInt64 = 80) throws -> DamagedLog {
        try DamagedLog { server, log in
            try log.append([write(hardState: vote)])
            for entry in entries(1...last) {
                try log.append([write([entry])])
                guard entry.index == LogIndex(60) else { continue }
                try server.publish(snapshot(60))
                try log.append([write(snapshot: snapshot(60), keepsTail: true)])
            }
            try log.append([write(hardState: vote)])
        }
    }
}

import Raft
import Simulation
import Testing

@testable import WriteAheadLog

@Suite("A sound log without a usable snapshot")
struct LostStateTests {
    private static let vote = HardState(term: Term(3), vote: NodeID(2))
    private static let faults = ["damaged", "unreadable", "missing"]

    /// The log names the snapshot at 70, which has the fault. The one at 20 is intact, but the log no longer reaches it.
    private func server(_ fault: String, members: [UInt64] = [1, 2, 3]) throws -> Server {
        let server = Server(options: tinyOptions)
        let (log, _, _) = try server.open()
        try log.append([write(hardState: Self.vote)])
        for index in 1...80 { try log.append([write([entry(UInt64(index), bytes: 1000)])]) }
        for index in [20, 70] as [UInt64] {
            try server.publish(snapshot(index, members: members))
            try log.append([write(snapshot: snapshot(index, members: members), keepsTail: true)])
        }
        try log.compact(before: LogIndex(65))
        server.files.crash(.everything)
        let file = "data/" + SnapshotPlace(index: LogIndex(70), term: Term(1)).fileName
        switch fault {
        case "damaged": server.files.rot(file, at: 150)
        case "unreadable": server.files.makeUnreadable(file, at: 150)
        default: try server.files.remove(file)
        }
        try server.files.syncDirectory("data")
        return server
    }

    @Test("a server with peers keeps its log and its vote", arguments: faults)
    func withPeers(fault: String) throws {
        let server = try server(fault)
        for _ in 0..<2 {
            let (_, recovered, report) = try server.restart()
            #expect(report.lacksState && recovered.mayVote && recovered.hardState == Self.vote)
            #expect(recovered.snapshot == snapshot(70) && recovered.entries.last?.index == LogIndex(80))
        }
    }

    @Test("a single server refuses to start, and changes nothing", arguments: faults)
    func alone(fault: String) throws {
        let server = try server(fault, members: [testNode.rawValue])
        let names = try server.names
        let error = #expect(throws: LogError.self) { try server.open() }
        #expect(error?.description.contains("no peers that could repair it") == true)
        #expect(try server.names == names)
    }

    @Test("no state is built from a snapshot that does not fit the log, because that could replace the tuple file")
    func unfitting() throws {
        var visited: Set<LogIndex> = []
        _ = try server("damaged").open { place, _ in visited.insert(place.index) }
        #expect(visited == [LogIndex(70)])
    }

    @Test("if the log needs repair, too, the server starts from nothing and cannot vote")
    func withRepair() throws {
        let server = try server("damaged")
        try server.open().log.demandRepair("a test says so", term: Term(3))
        let (_, recovered, report) = try server.restart()
        #expect(!report.lacksState && !recovered.mayVote && recovered.entries.isEmpty && recovered.snapshot == genesis)
        #expect(recovered.hardState.term == Term(3))
    }
}

import Foundation
import Raft
import Testing
import TupleSpace

@testable import Cluster

@Suite("Changes of who may join and who may do what")
struct UsedInvitationTests {
    private func server(_ number: UInt8) -> Member {
        Member(id: NodeID(1), name: "b", peerAddress: "", clientAddress: "", httpAddress: "", publicKey: [number])
    }

    @Test("An invitation admits one server, also after the member that checks it has restarted")
    func once() throws {
        let directory = NSTemporaryDirectory() + UUID().uuidString
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: directory) }
        func use(_ proof: UInt8, by number: UInt8) throws(Failure) {
            try UsedInvitations(inData: directory, clock: ClusterClock()).use([proof], by: server(number))
        }
        try use(1, by: 1)
        try use(1, by: 1)
        #expect(throws: Failure.self) { try use(1, by: 2) }
        try use(2, by: 2)
    }

    @Test("The log names who changed a policy or token, and no other command")
    func log() throws {
        let digest = try #require(TokenDigest(String(repeating: "a", count: 64)))
        let policy = RightsLog.line(for: .setPolicy(space: "jobs", Policy()), by: .token(digest))
        #expect(policy == "rights: token aaaaaaaa set the policy of the space jobs")
        let token = RightsLog.line(
            for: .setToken(TokenRecord(digest: digest, user: "ann", roles: ["admin"])), by: .operator)
        #expect(token == "rights: an operator or a server created token aaaaaaaa for ann as admin")
        #expect(RightsLog.line(for: .write(space: "jobs", tuple: Tuple([.null])), by: .operator) == nil)
    }
}

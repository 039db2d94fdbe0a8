import ClusterStatus
import Glibc
import Raft
import StarlingClient
import Testing
import TupleSpace
import ZeroMQ

@testable import Cluster

@Suite("Invitations", .serialized)
struct InvitationTests {
    private let `operator`: CurveKeyPair
    private let member: CurveKeyPair

    init() throws {
        `operator` = try CurveKeyPair.generate()
        member = try CurveKeyPair.generate()
    }

    private func invite(_ name: String = "b", until expires: UInt32 = 1_000) throws -> Invitation {
        try Invitation(name, through: member.publicKey, by: `operator`, until: expires)
    }

    private func judge(
        _ proof: [UInt8], of name: String = "b", _ keys: CurveKeyPair? = nil, by key: CurvePublicKey? = nil,
        now: UInt64 = 999
    ) -> Invitation.Verdict {
        Invitation.judge(proof, of: name, keys ?? member, operators: [key ?? `operator`.publicKey], now: now)
    }

    @Test("An invitation is valid only for its name, member and operator, and only until it expires")
    func judging() throws {
        let proof = try invite().proof
        #expect(judge(proof) == .good)
        #expect(judge(proof, now: 1_000) == .expired)
        #expect(judge(proof, of: "c") == .wrong)
        #expect(judge(proof, try CurveKeyPair.generate()) == .wrong)
        #expect(judge(proof, by: try CurveKeyPair.generate().publicKey) == .wrong)
        // A forged later date makes the proof invalid.
        #expect(judge(Array(try invite(until: 2_000).proof.prefix(4)) + Array(proof.dropFirst(4))) == .wrong)
        #expect(judge([]) == .wrong && judge(proof + [0]) == .wrong)
    }

    @Test("A proof with any changed bit is refused")
    func changedBits() throws {
        let proof = try invite().proof
        for bit in 0..<proof.count * 8 {
            var changed = proof
            changed[bit / 8] ^= UInt8(1) << (bit % 8)
            #expect(judge(changed) == .wrong, "bit \(bit)")
        }
    }

    @Test("An invitation's text needs no shell quoting, and is refused if it is truncated or extended")
    func text() throws {
        let invitation = try invite()
        let text = invitation.text(at: "10.0.0.1:7460")
        #expect(text.hasPrefix("b@10.0.0.1:7460/") && text.utf8.count == 88)
        #expect(text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "@.:/-_".contains($0)) })
        let read = try #require(Invitation.read(text))
        #expect(read.invitation == invitation && read.address == Endpoint("10.0.0.1:7460"))
        #expect(Invitation.read(invitation.text(at: "[2001:db8::1]:7460"))?.address.host == "2001:db8::1")
        for broken in ["", "b", String(text.dropLast()), text + "A", String(text.dropFirst()), "B" + text.dropFirst()] {
            #expect(Invitation.read(broken) == nil, "\(broken)")
        }
    }

    @Test("A member accepts an invitation that was made with its own key")
    func ownKey() throws {
        let credentials = ClientCredentials(operators: [], keys: member, clock: ClusterClock())
        let own = try Invitation("b", through: member.publicKey, by: member, until: .max)
        #expect(credentials.reasonNotToLetIn("b", showing: own.proof) == nil)
        #expect(credentials.reasonNotToLetIn("b", showing: try invite(until: .max).proof) != nil)
    }

    @Test("A member adds a server only if it has an invitation, and again only if that server withdrew")
    func joining() async throws {
        try await withCluster(1) { cluster in
            let invitation = try Invitation(
                "b", through: cluster.plan.servers[0].keys.publicKey, by: cluster.plan.operatorKey.keys,
                until: UInt32(time(nil) + 3_600))
            let own = try CurveKeyPair.generate()
            func connect(with keys: CurveKeyPair) throws -> StarlingClient {
                try cluster.client {
                    $0.keys = keys
                    // There is no other server. A client that leaves a slow one never learns whether its change was made.
                    $0.silence = $0.operationTimeout
                }
            }
            func ask(
                _ name: String, _ proof: [UInt8], id: UInt64, _ keys: CurveKeyPair? = nil
            ) async throws -> (ClusterOutcome?, Failure?) {
                let client = try connect(with: keys ?? CurveKeyPair.generate())
                let wanted = Member(
                    id: NodeID(id), name: name, peerAddress: "127.0.0.1:\(id)", clientAddress: "127.0.0.1:2",
                    httpAddress: "127.0.0.1:3", role: .voter, publicKey: [])
                var result: (ClusterOutcome?, Failure?)
                do throws(Failure) {
                    result.0 = try await client.add(wanted, invited: proof)
                } catch {
                    result.1 = error
                }
                await client.close()
                return result
            }
            #expect(try await ask("b", [], id: 5).1?.message.contains("only an operator") == true)
            #expect(try await ask("c", invitation.proof, id: 5).1?.message.contains("no such invitation for c") == true)
            // The server may ask again before it has learned that it is a member.
            for _ in 1...2 {
                guard case .changed = try await ask("b", invitation.proof, id: 5, own).0 else {
                    Issue.record("it was not added")
                    return
                }
            }
            // The new member does not vote before it has caught up, whichever role it asked for.
            let added = try await eventually("it is a member") {
                cluster[0].status.cluster.members.first { $0.name == "b" }
            }
            #expect(!added.isVoter && added.isPromoted)
            #expect(try await ask("b", invitation.proof, id: 6).1?.message.contains("called b already") == true)

            func remove(_ id: UInt64, with keys: CurveKeyPair) async throws {
                let client = try connect(with: keys)
                _ = try await client.cluster(.change([.remove(NodeID(id))]))
                await client.close()
                try await eventually("it is removed") { cluster[0].status.cluster.members.count == 1 }
            }
            func isUsed(id: UInt64, _ keys: CurveKeyPair?) async throws -> Bool {
                try await ask("b", invitation.proof, id: id, keys).1?.message.contains("was used already") == true
            }
            // A server that withdrew may come again with new data, and nobody else in its place.
            try await remove(5, with: own)
            #expect(try await isUsed(id: 6, nil))
            #expect(try await !isUsed(id: 7, own))
            try await eventually("it is a member again") { cluster[0].status.cluster.members.count == 2 }
            // A server that an operator removed stays out.
            try await remove(7, with: cluster.plan.operatorKey.keys)
            #expect(try await isUsed(id: 8, own))
        }
    }
}

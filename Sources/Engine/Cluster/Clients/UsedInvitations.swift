import Foundation
import InputFiles
import Raft
import Sodium
import TupleSpace

/// Lets each `Invitation` admit one server. Only the member that an invitation names can check it, so that member remembers its use, in a file of
/// its data directory.
struct UsedInvitations {
    /// How long the same server may repeat its request, for example because the leader changed.
    static let retryMilliseconds: UInt64 = 600_000

    /// Has a line for each invitation: the digest of its proof, the digest of the server's id and key, and the time of the first use.
    private let path: String
    private let clock: ClusterClock

    init(inData directory: String, clock: ClusterClock) {
        path = "\(directory)/used-invitations"
        self.clock = clock
    }

    /// - Throws: `notAllowed` if the invitation was used before, or its use cannot be stored.
    func use(_ proof: [UInt8], by member: Member) throws(Failure) {
        let invitation = Self.digest("\(proof)")
        let server = Self.digest("\(member.id) \(String(describing: member.publicKey))")
        let text: String
        do {
            text = FileManager.default.fileExists(atPath: path) ? try String(contentsOfFile: path, encoding: .utf8) : ""
        } catch {
            throw Failure(.notAllowed, "this server cannot read \(path): \(error.localizedDescription)")
        }
        let uses = text.split(separator: "\n").map { $0.split(separator: " ") }
        if let use = uses.first(where: { $0.count == 3 && $0[0] == invitation }) {
            guard use[1] == server, clock.now < (UInt64(use[2]) ?? 0) + Self.retryMilliseconds else {
                throw Failure(
                    .notAllowed,
                    "the invitation of \(member.name) was used already: `starling cluster invite \(member.name)` makes another"
                )
            }
            return
        }
        let bytes = Array("\(text)\(invitation) \(server) \(clock.now)\n".utf8)
        do {
            try NewFile.replace(path, bytes, mode: 0o600, forSameReaders: false)
        } catch {
            throw Failure(.notAllowed, "this server cannot record the use of the invitation: \(error)")
        }
    }

    private static func digest(_ text: String) -> String { Data(SHA256.hash(text)).base64EncodedString() }
}

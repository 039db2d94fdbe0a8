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

    private struct Use {
        /// The digest of the invitation's proof.
        var invitation: String
        /// The digest of the server's id and key, or of its key alone after it has withdrawn.
        var server: String
        /// The time of the server's first request, in milliseconds since 1970.
        var time: UInt64
    }

    /// The file, with a line for each `Use`.
    private let path: String
    private let clock: ClusterClock

    init(inData directory: String, clock: ClusterClock) {
        path = "\(directory)/used-invitations"
        self.clock = clock
    }

    /// - Throws: `notAllowed` if the invitation was used before, or its use cannot be stored.
    func use(_ proof: [UInt8], by member: Member) throws(Failure) {
        let use = Use(invitation: Self.digest("\(proof)"), server: Self.digest(of: member), time: clock.now)
        let uses = try read()
        if let earlier = uses.first(where: { $0.invitation == use.invitation }) {
            if earlier.server == use.server, use.time < earlier.time + Self.retryMilliseconds { return }
            guard earlier.server == Self.digest(ofWithdrawn: member) else {
                throw Failure(
                    .notAllowed,
                    "the invitation of \(member.name) was used already: `starling cluster invite \(member.name)` makes another"
                )
            }
        }
        try write(uses.filter { $0.invitation != use.invitation } + [use])
    }

    /// Lets a server that withdraws use its invitation again, with a new id but the same key. Other keys are still refused: otherwise a stranger
    /// could join, copy the data and withdraw, and the invited server would join without noticing.
    /// - Throws: `notAllowed` if this cannot be stored.
    func noteWithdrawal(of member: Member) throws(Failure) {
        var uses = try read()
        guard let i = uses.lastIndex(where: { $0.server == Self.digest(of: member) }) else { return }
        uses[i].server = Self.digest(ofWithdrawn: member)
        try write(uses)
    }

    private func read() throws(Failure) -> [Use] {
        let text: String
        do {
            text = access(path, F_OK) != 0 && errno == ENOENT ? "" : try String(contentsOfFile: path, encoding: .utf8)
        } catch {
            throw Failure(.notAllowed, "this server cannot read \(path): \(error.localizedDescription)")
        }
        return text.components(separatedBy: "\n").compactMap { line in
            let fields = line.components(separatedBy: " ")
            guard fields.count == 3 else { return nil }
            return Use(invitation: fields[0], server: fields[1], time: UInt64(fields[2]) ?? 0)
        }
    }

    private func write(_ uses: [Use]) throws(Failure) {
        let text = uses.map { "\($0.invitation) \($0.server) \($0.time)\n" }.joined()
        do {
            try NewFile.replace(path, Array(text.utf8), mode: 0o600, forSameReaders: false)
        } catch {
            throw Failure(.notAllowed, "this server cannot record the use of the invitation: \(error)")
        }
    }

    private static func digest(of member: Member) -> String { digest("\(member.id) \(member.publicKey)") }

    private static func digest(ofWithdrawn member: Member) -> String { digest("\(member.publicKey)") }

    private static func digest(_ text: String) -> String { Data(SHA256.hash(text)).base64EncodedString() }
}

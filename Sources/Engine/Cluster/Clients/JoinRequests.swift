import Raft
import TupleSpace

/// Servers that wait to be added, and repeat this here again and again. An operator can then add them by name.
///
/// Everybody who reaches the clients' port can send this. It changes nothing, has a limit, and is soon forgotten.
struct JoinRequests {
    static let limit = 16
    static let rememberedMilliseconds: UInt64 = 10_000

    private struct Waiting {
        var member: Member
        var heardAt: MonotonicTime
    }

    private var waiting: [Waiting] = []

    /// The waiting servers in order of arrival.
    var members: [Member] { waiting.map(\.member) }

    /// - Throws: the reason why the server cannot be added, as a sentence for the person who started it.
    mutating func heard(_ member: Member, among members: [Member], at now: MonotonicTime) throws(Failure) {
        if let problem = member.problem { throw Failure(.malformed, "a server that wants to join: \(problem)") }
        if let own = members.first(where: { $0.id == member.id }) {
            // The server is a member already. It will find out from the others, and continues to ask until then.
            guard own.publicKey == member.publicKey || own.nextPublicKey == member.publicKey else {
                throw Failure(
                    .notAllowed, "server \(member.id) is the member \(own.name) already, with another key than this one"
                )
            }
            return waiting.removeAll { $0.member.id == member.id }
        }
        if let namesake = members.first(where: { $0.name == member.name }) {
            throw Failure(
                .notAllowed,
                "a member is called \(member.name) already, and is server \(namesake.id), not \(member.id): a data directory that was"
                    + " lost makes a new server. Choose another name, or remove that member first.")
        }
        forgetSilent(at: now)
        // Ids are not secret. So the same id with another key is another server, and the operator must tell them apart.
        let isSame = { (other: Waiting) in other.member.id == member.id && other.member.publicKey == member.publicKey }
        if let i = waiting.firstIndex(where: isSame) {
            waiting[i] = Waiting(member: member, heardAt: now)
            return
        }
        guard waiting.count < JoinRequests.limit else {
            throw Failure(.busy, "\(JoinRequests.limit) servers wait here to be added, which is the limit")
        }
        waiting.append(Waiting(member: member, heardAt: now))
    }

    mutating func forgetSilent(at now: MonotonicTime) {
        guard !waiting.isEmpty else { return }
        waiting.removeAll { now.since($0.heardAt) > JoinRequests.rememberedMilliseconds * 1_000_000 }
    }
}

import BlogActions
import BlogModel
import BlogStore
import Federation
import RecordCoding
import TupleSpace

/// Keeps other instances from filling the memory or the disk. Our servers write for them, so the tuplespace's quotas for users do
/// not apply.
extension InboxService {
    /// Whether more remote data may be stored. The last eighth of the users' memory and disk is reserved for local users.
    func hasRoom() async throws(Failure) -> Bool {
        let reports = [try await server.memory(), try await server.disk()]
        return reports.allSatisfy { $0.limit == 0 || $0.total < $0.shared - $0.shared / 8 }
    }

    /// Whether an author's quota has room for the approval of a remote quote or reply. No instance may hold more than is
    /// left for all others. Without room, the transaction tells the admins which instance holds most.
    func hasRoom(toApprove uri: String, by author: String, _ transaction: inout BlogTransaction) async throws -> Bool {
        let (template, limit) = (GrantedApproval.template(by: author), FederationLimits.approvals)
        if try await server.count(template, in: BlogSpaces.relations, consistency: .local).count < limit / 2 {
            return true
        }
        let approved = try await database.readAll(template, from: BlogSpaces.relations).compactMap {
            GrantedApproval.layout.row($0)?[.activity].text
        }
        // Admins free the quota by blocking the instance that has filled it.
        let held = Dictionary(approved.map { (RemotePerson.host(of: $0), 1) }, uniquingKeysWith: +).filter {
            !federation.isBlocked(host: $0.key)
        }
        guard held[RemotePerson.host(of: uri), default: 0] >= limit - held.values.reduce(0, +), !approved.contains(uri),
            let (host, count) = held.max(by: { ($0.value, $0.key) < ($1.value, $1.key) })
        else { return true }
        let record = RefusalRecord(
            host: host, reason: RefusalReason.approvals.rawValue, count: count, latest: clock.now.milliseconds)
        transaction.add(contentsOf: record.replacement)
        return false
    }
}

extension VerifiedActivity.Kind {
    /// Whether the action removes more than it stores, or responds to a local user's follow. Such actions are applied
    /// however full the memory is.
    var needsNoRoom: Bool {
        switch self {
        case .delete, .deleteAccount, .undo, .undoByID, .accept, .reject, .response: true
        case .follow, .post, .edit, .like, .boost, .boostNote, .block, .changeProfile, .move, .report, .vote, .request,
            .pin, .relay, .refusedFollow:
            false
        }
    }
}

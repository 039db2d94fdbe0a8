import Federation
import TupleSpace

/// Keeps other instances from filling the memory. Our servers write for them, so the tuplespace's quotas for users do
/// not apply.
extension InboxService {
    /// Whether more remote data may be stored. The last eighth of the users' memory is reserved for local users.
    func hasRoom() async throws(Failure) -> Bool {
        let report = try await server.memory(of: [], consistency: .local)
        return report.limit == 0 || report.total < report.shared - report.shared / 8
    }
}

extension VerifiedActivity.Kind {
    /// Whether the action removes more than it stores, or responds to a local user's follow. Such actions are applied
    /// however full the memory is.
    var needsNoRoom: Bool {
        switch self {
        case .delete, .deleteAccount, .undo, .undoByID, .accept, .reject, .response: true
        case .follow, .post, .edit, .like, .boost, .boostNote, .block, .changeProfile, .move, .report, .vote, .request,
            .pin, .relay:
            false
        }
    }
}

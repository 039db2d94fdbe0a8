import BlogModel
import TupleSpace

extension BlogDatabase {
    /// Whether the first account exists. Anybody can write its mark before the space has its policy, so the policy must be there, too.
    package func isSetUp(_ consistency: Consistency) async throws -> Bool {
        let found = try await server.read(
            SetupMark.template, from: BlogSpaces.settings, timeout: .none, consistency: consistency)
        guard found.tuple != nil else { return false }
        return try await admin.policy(of: BlogSpaces.settings).policy != nil
    }
}

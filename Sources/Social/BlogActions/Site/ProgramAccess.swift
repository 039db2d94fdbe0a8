import BlogModel
import BlogSignIn
import BlogStore
import TupleSpace

/// Decides whether members may use the spaces of programs: queues, locks, and all others that follow the default policy.
///
/// A member's key and a program's token are both tokens. Only the role tells a policy which is which, so a token without it is refused.
package struct ProgramAccess: BlogService {
    /// The role of the tokens that operators create.
    package static let role = BlogPolicies.programRole
    private static let clause = BlogPolicies.programs

    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    /// Whether `close` has set the default policy.
    package func isClosed() async throws -> Bool {
        try await admin.policy(of: nil, consistency: .local).policy?.read.clauses.contains(Self.clause) ?? false
    }

    /// A default policy that an operator has chosen stays as it is.
    func closeUnlessChosen() async throws {
        let policy = try await admin.policy(of: nil).policy
        if [BlogPolicies.fallback, Self.closing(BlogPolicies.fallback)].contains(policy) { try await close() }
    }

    /// Does that once for a site whose first account was made by an earlier release.
    func closeAfterUpgrade() async throws {
        let (space, mark) = (BlogSpaces.settings, ProgramSpacesMark.fields)
        guard try await server.count(Template(exactly: mark), in: space, consistency: .linearizable).count == 0 else {
            return
        }
        try await closeUnlessChosen()
        try await database.commitUnlessChanged(
            BlogTransaction([.absent(space: space, .init(exactly: mark)), .write(mark, to: space)]))
    }

    /// Leaves the spaces to admins and to programs' tokens. It keeps whatever else an operator has put into the default policy.
    package func close() async throws {
        // The roles and the adaptors come first, so that no running program is refused.
        try await assignRoles()
        if try await admin.policy(of: BlogSpaces.adaptors).policy == nil {
            _ = try await admin.setPolicy(BlogPolicies.adaptors, of: BlogSpaces.adaptors)
        }
        _ = try await admin.setPolicy(Self.closing(try await admin.policy(of: nil).policy ?? Policy()), of: nil)
        // A token may have been created meanwhile. And a new key has no session for a moment, so it may have passed for a program's token.
        try await assignRoles()
    }

    static func closing(_ open: Policy) -> Policy {
        var policy = open
        // A member who may set a space's policy could open it again.
        for right in [\Policy.write, \.read, \.take] + (policy.administer == .nobody ? [] : [\.administer]) {
            let others = policy[keyPath: right].clauses.filter { $0 != [.signedIn] && $0 != clause }
            policy[keyPath: right] = Rule(others + [clause])
        }
        return policy
    }

    /// Gives the role to every token that is no member's key, and to no other.
    private func assignRoles() async throws {
        let tokens = try await admin.allTokens()
        let sessions = try await server.readAllPages(SessionRecord.template(kind: .key), from: BlogSpaces.sessions)
        let keys = Set(sessions.compactMap { SessionRecord($0)?.digest })
        for token in tokens where token.roles.contains(Self.role) == keys.contains(token.digest) {
            let roles = keys.contains(token.digest) ? token.roles.filter { $0 != Self.role } : token.roles + [Self.role]
            let changed = TokenRecord(digest: token.digest, user: token.user, roles: roles)
            if let problem = changed.problem() {
                throw Failure(
                    .malformed, "the token \(token.digest) of \(token.user) cannot get another role: \(problem)")
            }
            _ = try await admin.setToken(changed)
        }
    }

    /// Whether the tuplespace knows a token, which has no session. This asks only this server.
    package func isToken(_ secret: String) async -> Bool {
        let store = database.store.acting(as: .token(Secret.digest(secret)))
        do throws(Failure) {
            _ = try await store.ask(.policy(space: ""), consistency: .local)
            return true
        } catch {
            return error.code == .notAllowed
        }
    }
}

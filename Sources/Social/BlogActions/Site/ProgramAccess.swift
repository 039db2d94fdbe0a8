import BlogModel
import BlogSignIn
import BlogStore
import TupleSpace

/// Decides whether members may use the spaces of programs: queues, locks, and all others that follow the default policy.
///
/// A member's key and a program's token are both tokens. Only the role tells a policy which is which, so a token without it is refused.
package struct ProgramAccess: BlogService {
    /// The role of the tokens that operators create, once the default policy asks for it.
    package static let role = "program"
    private static let clause: [Condition] = [.role(role), .role(TokenRecord.adminRole), .user(BlogSpaces.server)]

    package let database: BlogDatabase

    package init(database: BlogDatabase) { self.database = database }

    /// Whether `close` has set this default policy.
    package static func isClosed(by policy: Policy?) -> Bool { policy?.read.clauses.contains(clause) ?? false }

    package func isClosed() async throws -> Bool {
        Self.isClosed(by: try await admin.policy(of: nil, consistency: .local).policy)
    }

    /// Whether the default policy lets every member read or write.
    package func admitsMembers() async throws -> Bool {
        let policy = try await admin.policy(of: nil).policy ?? Policy()
        return [policy.read, policy.write].contains { $0.clauses.allSatisfy { $0.contains(.signedIn) } }
    }

    /// Leaves the spaces to admins and to programs' tokens. It keeps whatever else an operator has put into the default policy.
    /// - Returns: the users of these tokens, sorted.
    @discardableResult
    package func close() async throws -> [String] {
        // The roles come first, so that no running program is refused.
        _ = try await assignRoles()
        var policy = try await admin.policy(of: nil).policy ?? Policy()
        // A member who may set a space's policy could open it again.
        for right in [\Policy.write, \.read, \.take] + (policy.administer == .nobody ? [] : [\.administer]) {
            let others = policy[keyPath: right].clauses.filter { $0 != [.signedIn] && $0 != Self.clause }
            policy[keyPath: right] = Rule(others + [Self.clause])
        }
        _ = try await admin.setPolicy(policy, of: nil)
        // A token may have been created meanwhile. And a new key has no session for a moment, so it may have passed for a program's token.
        return try await assignRoles()
    }

    /// Gives the role to every token that is no member's key, and to no other.
    /// - Returns: the users of the tokens with the role.
    private func assignRoles() async throws -> [String] {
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
        return Set(tokens.filter { !keys.contains($0.digest) }.map(\.user)).sorted()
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

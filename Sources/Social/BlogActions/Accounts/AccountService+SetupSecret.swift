import BlogModel
import BlogSignIn
import BlogStore
import TupleSpace

/// Secrets for the first account. Each server writes one to its log, and anybody who has it may create the first account at any server. Servers share
/// them as tokens, which only servers and operators can write. Other tuples are open to everybody until there is an account.
extension AccountService {
    private static let founder = "starling-setup-"

    /// - Parameter server: the server's name. Its previous secret becomes invalid.
    package func share(setupSecret secret: String, of server: String) async throws {
        let token = TokenRecord(digest: Secret.digest(secret), user: Self.founder + server)
        for former in try await setupTokens() where former.user == token.user && former.digest != token.digest {
            _ = try await admin.removeToken(former.digest)
        }
        _ = try await admin.setToken(token)
    }

    package func isSetupSecret(_ secret: String) async throws -> Bool {
        let digest = Secret.digest(secret)
        return try await setupTokens().contains { $0.digest == digest }
    }

    /// Deletes the secrets, which are useless once there is an account.
    func forgetSetupSecrets() async throws {
        for token in try await setupTokens() { _ = try await admin.removeToken(token.digest) }
    }

    /// Whether an operator has made a token, as far as this server knows. It examines the first page, which has more than all servers' secrets.
    func hasProgramTokens() async throws -> Bool {
        let reply = try await admin.ask(.tokens(after: nil, limit: 100), consistency: .local).reply
        guard case .tokens(let tokens, _) = reply else { return false }
        return tokens.contains { !$0.user.hasPrefix(Self.founder) }
    }

    private func setupTokens() async throws -> [TokenRecord] {
        try await admin.allTokens().filter { $0.user.hasPrefix(Self.founder) }
    }
}

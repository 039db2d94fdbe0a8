import Microblog
import Sodium

/// Checks the secret that lets somebody make the first account, or restore a backup instead.
package final class SetupSecret: Sendable {
    private let accounts: AccountService
    private let ownSecret: String

    init(accounts: AccountService, ownSecret: String) {
        self.accounts = accounts
        self.ownSecret = ownSecret
    }

    /// Accepts the secret of any server, because a proxy may have led the user to a different one.
    package func matches(_ secret: String) async -> Bool {
        if ConstantTime.areEqual(secret.utf8, ownSecret.utf8) { return true }
        return (try? await accounts.isSetupSecret(secret)) == true
    }
}

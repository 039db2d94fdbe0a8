import Microblog
import Sodium

/// Checks the secret that lets somebody make the first account, or restore a backup instead.
package struct SetupSecret: PagePart {
    package let parts: PageParts

    /// Accepts the secret of any server, because a proxy may have led the user to a different one.
    package func matches(_ secret: String) async -> Bool {
        if ConstantTime.areEqual(secret.utf8, parts.setupSecret.utf8) { return true }
        return (try? await accounts.isSetupSecret(secret)) == true
    }
}

extension PagePart {
    package var setupSecret: SetupSecret { SetupSecret(parts: parts) }
}

import BlogActions
import BlogModel
import BlogStore
import Synchronization

/// The operations of admins and operators on federation: turn it on and off, make rules, and look at its state.
package final class FederationAdmin: BlogService {
    package let database: BlogDatabase
    let accounts: AccountService
    let federation: FederationService
    let outbox: OutboxService
    /// The sorted rules, with the version from which they were made.
    let cachedRules = Mutex<(version: HostRules.Version, rules: [StoredRule])?>(nil)

    package init(database: BlogDatabase, accounts: AccountService, federation: FederationService, outbox: OutboxService)
    {
        self.database = database
        self.accounts = accounts
        self.federation = federation
        self.outbox = outbox
    }
}

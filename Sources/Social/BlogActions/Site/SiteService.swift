import BlogModel
import BlogSignIn
import BlogStore

/// The site as a whole: its description, topics with limited access, backups and statistics.
package struct SiteService: BlogService {
    package let database: BlogDatabase
    package let accounts: AccountService
    /// The server's data directory; nil in tests.
    let data: String?

    package init(database: BlogDatabase, accounts: AccountService, data: String?) {
        self.database = database
        self.accounts = accounts
        self.data = data
    }

    /// Whom people can ask about a decision: the site's contact, or else its first admins.
    package var moderationContact: String { database.moderationContact }
}

/// The site as a whole: its description, topics with limited access, backups and statistics.
package struct SiteService: BlogService {
    let database: BlogDatabase
    let accounts: AccountService
    /// The server's data directory; nil in tests.
    let data: String?
}

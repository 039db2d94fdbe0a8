/// The part of `SiteBackups` that a new server needs for a restore.
package protocol SiteRestores: Sendable {
    /// Prepares the data of a backup, which replaces this server's own data at its next start.
    func restore(_ name: String, to goal: RestoreGoal) async throws
    /// The end of each history that has backups here. The one that the site has continued comes first.
    func histories() async throws -> [HistoryEnd]
}

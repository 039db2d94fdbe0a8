/// The part of `SiteBackups` that a new server needs for a restore.
package protocol SiteRestores: Sendable {
    /// Prepares the data of a backup, which replaces this server's own data at its next start.
    func restore(_ name: String, to goal: RestoreGoal) async throws
    /// Reads the newest state of each history, which takes about as long as restoring it. Never call this during another call or a restore.
    func offers() async throws -> RestoreOffers
}

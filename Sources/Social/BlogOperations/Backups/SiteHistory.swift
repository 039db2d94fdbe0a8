import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

/// Identifies the log of a site between two restores or rollbacks. These may keep the cluster's id, but always begin a new history.
package struct SiteHistory: Hashable, Sendable, CustomStringConvertible {
    /// The id of the site's first cluster.
    package let site: String
    /// See `Founding`; `epoch` if it is unknown.
    package let founded: WallTime
    package let cluster: String
    /// When it began; `epoch` for a site's first history.
    package let began: WallTime

    /// The history of a state with these tuples in its settings.
    package init(of cluster: String, settings: [[Value]] = []) {
        let origin = settings.lazy.compactMap(SiteOrigin.init).first
        site = origin?.cluster ?? cluster
        founded = settings.lazy.compactMap(Founding.time).first ?? .epoch
        self.cluster = cluster
        began = origin?.rolledBack ?? origin?.restored ?? .epoch
    }

    /// Reads `description`.
    package init?(_ text: String) {
        let parts = text.split { $0 == "-" || $0 == "t" }
        guard parts.count == 4, let founded = WallTime(digits: parts[1]), let began = WallTime(digits: parts[3]) else {
            return nil
        }
        (site, self.founded, cluster, self.began) = (String(parts[0]), founded, String(parts[2]), began)
    }

    /// Begins the names of the history's files.
    package var description: String { "\(site)t\(founded)-\(cluster)-\(began)" }

    package func isOfSameSite(as other: SiteHistory) -> Bool { (site, founded) == (other.site, other.founded) }

    /// The tuples from which the history follows.
    static let templates = [SiteOrigin.template, Founding.template]
}

extension BlogDatabase {
    func history(in cluster: String) async throws -> SiteHistory {
        var settings: [[Value]] = []
        for template in SiteHistory.templates {
            settings += try await readAll(template, from: BlogSpaces.settings).map(\.tuple.fields)
        }
        return SiteHistory(of: cluster, settings: settings)
    }

    /// Ends a history whose copy has entries that the cluster no longer has, unless another server was first.
    func beginHistory(after ended: SiteHistory) async throws {
        let stored = try await server.read(
            SiteOrigin.template, from: BlogSpaces.settings, timeout: .none, consistency: .linearizable
        ).tuple?.tuple.fields
        let known = stored.flatMap(SiteOrigin.init)
        guard known?.rolledBack ?? known?.restored ?? .epoch == ended.began else { return }
        var origin = known ?? SiteOrigin(cluster: ended.site, restored: .epoch)
        origin.rolledBack = max(clock.now, ended.began + .milliseconds(1))
        let isUnchanged: Transaction.Step =
            stored.map { .take(space: BlogSpaces.settings, .init(Template(exactly: $0))) }
            ?? .absent(space: BlogSpaces.settings, .init(SiteOrigin.template))
        try await commitUnlessChanged(BlogTransaction([isUnchanged, .write(origin.fields, to: BlogSpaces.settings)]))
    }
}

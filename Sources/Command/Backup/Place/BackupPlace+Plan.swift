import Microblog

/// The plan that a place remembers for a site. A server that is put back to an image would otherwise rotate by an earlier plan.
extension BackupPlace {
    static let planPrefix = "plan-"

    private static func planPrefix(of history: SiteHistory) -> String {
        "\(planPrefix)\(history.site)t\(history.founded)-"
    }

    /// The site's plans, by their paths.
    private func plans(of history: SiteHistory) async throws -> [String: BackupPlan] {
        let prefix = Self.planPrefix(of: history)
        var found: [String: BackupPlan] = [:]
        for path in try await files.paths(prefix, after: "") {
            let numbers = path.dropFirst(prefix.count).split(separator: "-").compactMap { UInt32($0).map { Int($0) } }
            guard numbers.count == 3, BackupPlan.retentionRange.contains(numbers[1]) else { continue }
            found[path] = BackupPlan(isNightly: numbers[2] == 1, kept: numbers[1], revision: numbers[0])
        }
        return found
    }

    func recordedPlan(of history: SiteHistory) async throws -> BackupPlan? {
        try await plans(of: history).values.max {
            ($0.revision, $0.kept, $0.isNightly ? 1 : 0) < ($1.revision, $1.kept, $1.isNightly ? 1 : 0)
        }
    }

    func record(_ plan: BackupPlan, of history: SiteHistory) async throws {
        let path = Self.planPrefix(of: history) + "\(plan.revision)-\(plan.kept)-\(plan.isNightly ? 1 : 0)"
        try await files.save(Array("The name of this file is a site's plan for its backups.\n".utf8), as: path)
        for (old, earlier) in try await plans(of: history) where earlier.revision < plan.revision {
            try await files.delete(old)
        }
    }
}

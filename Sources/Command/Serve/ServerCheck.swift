import Foundation
import WriteAheadLog

/// Checks a server's settings and the files that they name, as its start does, but without any other server.
enum ServerCheck {
    /// - Returns: the server's plan; nil if the server has yet to learn it from the cluster that it joins.
    @discardableResult
    static func plan(_ settings: Settings) async throws(CLIError) -> ServePlan? {
        do {
            let data = UserDirectories.expanded(try settings.required(.data))
            // A server that has joined has its plan, and ignores `join`.
            let hasJoined = FileManager.default.fileExists(atPath: PlanSource.pathOfJoined(data))
            let settings = hasJoined ? settings.without(.join) : settings
            try SettingsCheck.requireServer(settings)
            try LogDirectory.examine(data, files: PosixFileSystem())
            if settings[.clusterServers] != nil, try ListedStart.storedPlan(ServerNames(settings), in: data) == nil {
                return nil
            }
            guard settings[.join] == nil else {
                _ = try settings.required(.name)
                for setting in [Setting.peer, .client, .http] where settings[.announce] == nil {
                    _ = try settings.required(setting)
                }
                return nil
            }
            if let problem = ServePlan.problemWithBackups(settings) { throw CLIError(.failed, problem) }
            let plan = try await ServePlan(settings)
            for (purpose, address) in plan.ports where address.isForeign {
                throw CLIError(
                    .failed,
                    "\(address.name): cannot listen for \(purpose) at \(address): \(address.obstacle ?? "")")
            }
            return plan
        } catch {
            throw CLIError(explaining: error, root: StarlingCommand.self)
        }
    }
}

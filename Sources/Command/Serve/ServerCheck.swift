import Cluster
import Foundation
import WriteAheadLog

/// Checks a server's settings and the files that they name, as its start does, but without any other server. It goes on after a mistake.
struct ServerCheck {
    var mistakes = Mistakes()
    /// The addresses at which the server will listen, as far as they are known.
    private(set) var ports: [(purpose: String, address: ListenAddress)] = []

    init(_ settings: Settings) async {
        let data = settings[.data].map(UserDirectories.expanded)
        // A server that has joined has its plan, and ignores `join`.
        let hasJoined = data.map { FileManager.default.fileExists(atPath: PlanSource.pathOfJoined($0)) } ?? false
        let settings = hasJoined ? settings.without(.join) : settings
        mistakes = SettingsCheck(settings, Setting.allCases.filter(\.isOfServer)).mistakes
        let plan = mistakes.attempt { try Self.plan(settings) }
        let mayStart = mistakes.all.isEmpty
        findPorts(settings, plan?.own)
        mistakes.attempt { try ServePlan.webCertificate(settings).map { try ServePlan.check($0, settings) } }
        for store in [Setting.objectStore, .backupStore] { mistakes.attempt { try ServePlan.bucket(settings, store) } }
        // The name and the data directory may come from flags that are not known here.
        guard let data, settings[.name] != nil else { return }
        mistakes.attempt { try LogDirectory.examine(data, files: PosixFileSystem()) }
        if let problem = ServePlan.problemWithBackups(settings) { mistakes.add(CLIError(.failed, problem)) }
        if settings[.join] != nil {
            for setting in [Setting.peer, .client, .http] where settings[.announce] == nil {
                mistakes.attempt { try settings.required(setting) }
            }
        } else if mayStart {
            do { try await planStart(settings, data) } catch { mistakes.add(error) }
        }
        for (purpose, address) in ports where address.isForeign {
            mistakes.add(
                CLIError(
                    .failed, "\(address.name): cannot listen for \(purpose) at \(address): \(address.obstacle ?? "")"))
        }
    }

    private static func plan(_ settings: Settings) throws(CLIError) -> ServerPlan? {
        guard let path = settings[.plan].map(UserDirectories.expanded) else { return nil }
        guard FileManager.default.fileExists(atPath: path) else {
            throw CLIError(
                .wrongUsage,
                "\(settings.origin(of: .plan)): \(path) is not there; `starling cluster plan` makes plan files")
        }
        guard let name = settings[.name] else { return try PlanSource.read(path) }
        return try PlanSource.read(path, name: name)
    }

    /// `SettingsCheck` reports the addresses that are wrong by themselves.
    private mutating func findPorts(_ settings: Settings, _ planned: PlannedServer?) {
        let listeners = [
            ("peers", Setting.peer, planned?.peerAddress), ("clients", .client, planned?.clientAddress),
            ("HTTP", .http, planned?.httpAddress), ("HTTP", .httpRedirect, nil),
        ]
        ports = listeners.compactMap { purpose, setting, planned in
            (try? ServePlan.address(setting, settings, planned ?? "", isOpen: true)).map { (purpose, $0) }
        }
        mistakes.add(ServePlan.sharedPorts(ports))
    }

    /// Finds the mistakes that show only when all settings are put together.
    private mutating func planStart(_ settings: Settings, _ data: String) async throws {
        // A new server with a list of servers has yet to learn its plan from them.
        if settings[.clusterServers] != nil, try ListedStart.storedPlan(ServerNames(settings), in: data) == nil {
            return
        }
        ports = try await ServePlan(settings).ports
    }
}

import Cluster
import ClusterStatus
import Foundation
import InputFiles
import ZeroMQ

/// The files of a server that is set up, and their contents.
struct SetupFiles {
    struct File: Equatable {
        enum Reader: Equatable {
            /// The users who may read the file, apart from root.
            case service, nobodyElse, everybody
        }

        var path: String
        var text: String
        var reader: Reader
        /// An explanation for people who review the files before they are written.
        var note: String
        /// The file's path once the server runs, if it moves.
        var laterPath: String?
    }

    private(set) var files: [File] = []
    private let plan: SetupPlan
    /// The settings once the server is a member.
    private let laterSettings: [Setting: String]

    /// - Parameters:
    ///   - former: the values in the current settings file.
    ///   - kept: the plan in the server's data directory, or nil if there is none.
    ///   - status: the status of the cluster that the server joins.
    ///   - secret: the secret that the page for the first account asks for.
    init(
        _ plan: SetupPlan, former: [Setting: String], kept: ServerPlan? = nil, _ status: ClusterStatus?, secret: String
    ) throws {
        self.plan = plan
        var former = former
        let paths = plan.paths
        if plan.start == .plan, former[.plan] == nil {
            former[.setupSecret] = former[.setupSecret] ?? secret
            let placement = ServerPlacement(
                name: plan.name, host: plan.address, peerPort: ServiceDefaults.peerPort,
                clientPort: ServiceDefaults.clientPort,
                httpPort: plan.httpAddress.port)
            let cluster = try ClusterPlan([placement])
            files = [
                File(
                    path: paths.plan(of: plan.name), text: Self.text(try cluster.servers[0].encoded()),
                    reader: .service, note: "the server's identity, with its secret key",
                    laterPath: PlanSource.pathOfJoined(paths.data(of: plan.name))),
                File(
                    path: paths.operatorFile, text: Self.text(try cluster.operatorKey.encoded()), reader: .nobodyElse,
                    note: "the key that may change the cluster"),
                File(
                    path: paths.clientFile, text: Self.text(try cluster.client.encoded()), reader: .everybody,
                    note: "the servers' addresses and public keys, for clients"),
            ]
        } else if let client = try status?.clientPlan() ?? Self.client(of: kept, paths) {
            files = [
                File(
                    path: paths.clientFile, text: Self.text(try client.encoded()), reader: .everybody,
                    note: "the servers' addresses and public keys, for clients")
            ]
        }
        files.append(
            File(
                path: paths.settings(of: plan.name),
                text: SettingsText.make(for: plan.name, plan.settings(former: former)),
                reader: .service, note: "the server's settings, all explained:"))
        var member = plan
        member.start = .member
        laterSettings = member.settings(former: former)
    }

    /// The client file for data that came from a backup. The present file is of another cluster.
    private static func client(of kept: ServerPlan?, _ paths: ServicePaths) -> ClientPlan? {
        guard let kept, !paths.isOfCluster(kept.cluster) else { return nil }
        return ClientPlan(cluster: kept.cluster, servers: kept.servers)
    }

    private static func text(_ data: Data) -> String { String(decoding: data, as: UTF8.self) }

    /// The files whose contents on the disk differ from the plan.
    var changes: [File] {
        files.filter { FileManager.default.contents(atPath: $0.path) != Data($0.text.utf8) }
    }

    func show() {
        guard !changes.isEmpty else {
            return Terminal.line("The files in \(plan.paths.settings) are up to date.")
        }
        Terminal.line("This will be written:")
        for file in changes { Terminal.line("  \(file.laterPath ?? file.path)  \(file.note)") }
        for setting in SettingsText.settings {
            guard let value = laterSettings[setting] else { continue }
            Terminal.line("      \(setting.key): \(setting.isSecret ? "…" : value)")
        }
        Terminal.line("and the service starling@\(plan.name) starts, now and at every boot.")
    }

    func write() throws {
        for file in changes {
            switch file.reader {
            case .service: try Machine.write(file.text, to: file.path)
            case .nobodyElse: try NewFile.replace(file.path, Array(file.text.utf8), mode: 0o600, forSameReaders: false)
            case .everybody: try NewFile.replace(file.path, Array(file.text.utf8), mode: 0o644, forSameReaders: false)
            }
        }
    }
}

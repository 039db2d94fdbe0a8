import Cluster
import ClusterStatus
import CommandArguments
import Foundation
import Glibc
import InputFiles
import Timeouts

/// Keeps /etc/starling/client.json up to date when the members change.
///
/// The server may not write to /etc, so it puts the new file into its runtime directory. The unit starling-client-file@NAME.path then has root
/// install it.
struct ClientFileHandover: Sendable {
    private static let mostBytes = 1 << 20

    /// The service's runtime directory.
    let directory: String
    private var offer: String { "\(directory)/client.json" }

    /// Nil unless systemd has given this process a runtime directory.
    static var ofService: Self? { ProcessInfo.processInfo.environment["RUNTIME_DIRECTORY"].map(Self.init) }

    /// Runs in the server until the task is cancelled.
    func offerChanges(of server: Server, log: ServerLog) async {
        var (offered, hasFailed) = (ClientPlan?.none, false)
        // The server tells nobody when its members change.
        while await Task.pause(for: .seconds(1)) {
            let status = server.status.cluster
            // A server that is behind may know former members only.
            guard status.leader != nil, status.own != nil, !status.isCutOff,
                status.own?.report?.fails(.caughtUp) == false,
                let plan = try? status.clientPlan(), plan != offered
            else { continue }
            do {
                try NewFile.replace(offer, Array(plan.encoded()), mode: 0o600, forSameReaders: false)
                (offered, hasFailed) = (plan, false)
            } catch {
                if !hasFailed {
                    log.warn("\(ServicePaths().clientFile) cannot be updated with the cluster's servers: \(error)")
                }
                hasFailed = true
            }
        }
    }

    /// Takes the offered file, and replaces the machine's own. The server has fewer rights than this process, so only a valid file is passed on.
    /// - Returns: the new file, or nil if nothing has changed.
    func install(for server: String, _ paths: ServicePaths = .init()) throws -> ClientPlan? {
        // The server may offer the next file meanwhile. As long as an offer is there, systemd runs this command again.
        let taken = offer + ".taken"
        guard rename(offer, taken) == 0 else {
            if errno == ENOENT { return nil }
            defer { remove(offer) }
            throw CLIError(.failed, "\(offer) cannot be taken: \(String(cString: strerror(errno)))")
        }
        let descriptor = open(taken, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)
        remove(taken)
        guard descriptor >= 0 else { throw CLIError(.failed, "\(offer) is not an ordinary file") }
        let bytes = try FileHandle(fileDescriptor: descriptor, closeOnDealloc: true).read(upToCount: Self.mostBytes)
        let plan = try ClientPlan(decoding: bytes ?? Data(), file: offer)
        // The file is `setup`'s. With several servers on the machine, it stays with its cluster.
        guard let present = try? ClientPlan.read(from: paths.clientFile), present != plan,
            present.cluster == plan.cluster || paths.servers == [server]
        else { return nil }
        // `setup` may write the file at the same moment, so this needs a temporary file of its own.
        let draft = "\(paths.clientFile).\(server)"
        try NewFile.replace(draft, Array(plan.encoded()), mode: 0o644, forSameReaders: false)
        guard rename(draft, paths.clientFile) == 0 else {
            throw CLIError(.failed, "\(paths.clientFile) cannot be replaced: \(String(cString: strerror(errno)))")
        }
        return plan
    }
}

struct InstallClientFileCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "install-client-file",
        abstract: "Update /etc/starling/client.json.",
        discussion: """
            The unit starling-client-file@NAME runs this as root when the server has learned of new members:

              starling cluster install-client-file a
            """, shouldDisplay: false)

    @Argument(help: "The name of this machine's server.")
    var name: String

    func run() throws {
        guard let plan = try ClientFileHandover(directory: "/run/starling/\(name)").install(for: name) else { return }
        Terminal.line("\(ServicePaths().clientFile) now lists \(QuorumForesight.list(plan.servers.map(\.name))).")
    }
}

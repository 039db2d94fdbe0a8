import Cluster
import ClusterStatus
import Foundation
import Glibc
import Raft
import StarlingClient
import WebBasics
import ZeroMQ

/// A server's process on this machine, which root is about to stop.
struct RunningServer {
    let name: String
    let pid: pid_t
    /// Whether the process may be of release 0.3.0, whose clean stop can delete its tuple file. SIGKILL is always safe.
    let mustBeKilled: Bool
    /// Nil if the server's plan cannot be read.
    private let address: ClusterAddress?

    /// - Parameter settings: the server's settings, including its data directory.
    init(name: String, pid: pid_t, settings: [Setting: String]) async {
        let address = Self.address(settings)
        self.name = name
        self.pid = pid
        self.address = address
        if Self.runsThisProgram(pid) {
            mustBeKilled = false
        } else {
            let status = try? await address?.withClient { try await $0.clusterStatus() }
            let version = status?.server == name ? status?.own?.version : nil
            mustBeKilled = version == nil || version == "0.3.0"
        }
    }

    /// Waits until the cluster can do without the server.
    /// - Returns: why it still cannot; nil if the server may stop.
    func objectionToStop(waiting time: Duration) async -> String? {
        guard let verdict = try? await address?.verdict(stopping: name, waiting: time) else {
            // A restart may be the remedy.
            Terminal.progress("server \(name) does not answer as a member, so nobody was asked whether it may stop\n")
            return nil
        }
        return verdict.mayStop ? nil : verdict.text
    }

    /// Call this before anything sends SIGTERM.
    func killIfNeeded() async throws {
        guard mustBeKilled else { return }
        Terminal.progress("killing server \(name), because a clean stop of release 0.3.0 can delete old posts\n")
        // If the hand-over fails, the others elect a leader.
        try? await address?.withClient { client in
            let status = try await client.clusterStatus()
            if status.leader == name, status.voters.count > 1 { _ = try await client.cluster(.transfer(to: nil)) }
        }
        guard kill(pid, SIGKILL) == 0 || errno == ESRCH else {
            throw CLIError(.failed, "server \(name), pid \(pid), cannot be killed: \(String(cString: strerror(errno)))")
        }
    }

    /// Whether the server has loaded its data.
    func answers() async -> Bool {
        guard let address else { return true }
        return (try? await address.withClient { try await $0.clusterStatus() })?.server == name
    }

    private static func runsThisProgram(_ pid: pid_t) -> Bool {
        var own = stat()
        var other = stat()
        return stat("/proc/self/exe", &own) == 0 && stat("/proc/\(pid)/exe", &other) == 0
            && own.st_dev == other.st_dev && own.st_ino == other.st_ino
    }

    /// The server's own client port. Its key is an operator's, too.
    private static func address(_ settings: [Setting: String]) -> ClusterAddress? {
        let files = [settings[.plan], settings[.data].map { PlanSource.pathOfJoined($0) }].compactMap { $0 }
        guard let plan = files.compactMap({ try? ServerPlan.read(from: $0) }).first else { return nil }
        // Behind NAT, the machine may not reach its own public address.
        let isLocal = Endpoint(plan.own.clientAddress).map { Machine.has($0.host) } ?? false
        let local = (["127.0.0.1"] + Machine.addresses().map(\.description)).map {
            ServerAddresses(plan.own).at($0).server(plan.name, plan.keys.publicKey)
        }
        var address = ClusterAddress(
            servers: isLocal ? [plan.own] : local + [plan.own], keys: plan.keys, timeout: 10_000)
        address.startsAnywhere = false
        if (try? Settings(flags: [.curve: settings[.curve] ?? "yes"], config: nil).flag(.curve)) == false {
            address.keys = nil
            for index in address.endpoints.indices { address.endpoints[index].publicKey = nil }
        }
        return address
    }
}

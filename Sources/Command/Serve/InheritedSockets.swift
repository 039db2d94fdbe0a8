import Glibc
import HTTPServer
import StarlingSockets

/// Sockets that the service manager has kept open since the last process of this service (sd_listen_fds(3)), by their names.
struct InheritedSockets {
    private let sockets: [String: ListeningSocket]
    /// Whether the manager was asked to close sockets.
    private let hasDropped: Bool

    /// Takes the sockets that listen where the settings say. Closes the others, also in the manager. Otherwise their ports would stay in use, and
    /// connections would wait there forever.
    /// - Parameters:
    ///   - addresses: where the server will listen, by the names of the sockets.
    ///   - first: the number of the first inherited descriptor. Only tests need another one.
    init(
        _ environment: [String: String], pid: Int32 = getpid(), first: Int32 = 3, at addresses: [String: ListenAddress],
        _ manager: ServiceManager?
    ) {
        var sockets: [String: ListeningSocket] = [:]
        var outdated: [String] = []
        for (name, descriptor) in Self.descriptors(environment, pid: pid, first: first) {
            if let address = addresses[name],
                let socket = ListeningSocket(open: descriptor, host: address.host, port: Int(address.port))
            {
                // Processes that this one starts must not inherit the socket.
                _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
                sockets[name] = socket
            } else {
                close(descriptor)
                outdated.append(name)
            }
        }
        self.sockets = sockets
        hasDropped = !outdated.isEmpty
        for name in outdated { manager?.tell("FDSTOREREMOVE=1", "FDNAME=\(name)") }
    }

    private static func descriptors(
        _ environment: [String: String], pid: Int32, first: Int32
    ) -> [(name: String, descriptor: Int32)] {
        guard environment["LISTEN_PID"] == String(pid), let count = environment["LISTEN_FDS"].flatMap({ Int32($0) }),
            (1...64).contains(count)
        else { return [] }
        let names = (environment["LISTEN_FDNAMES"] ?? "").split(separator: ":", omittingEmptySubsequences: false)
        return zip(names, first..<first + count).map { (String($0), $1) }
    }

    /// Whether the manager has kept a socket of this name open at the right address.
    func holds(_ name: String) -> Bool { sockets[name] != nil }

    /// Waits until the manager has closed a dropped socket that uses this address, but at most five seconds. systemd closes it in another thread, so
    /// even an answer to `BARRIER=1` would come too early.
    func waitUntilFree(_ address: ListenAddress) async {
        guard hasDropped else { return }
        for _ in 0..<100 {
            guard !address.isFree else { return }
            try? await Task.sleep(for: .milliseconds(50))
        }
    }

    /// Returns the kept socket of this name. Without one, it opens the port, and asks the manager to keep it.
    /// - Returns: the socket, and whether connections may already wait there.
    /// - Throws: `GatewayError` if the port cannot be opened.
    func socket(
        named name: String, at address: ListenAddress, _ manager: ServiceManager?
    ) throws(GatewayError) -> (socket: ListeningSocket, wasOpen: Bool) {
        if let socket = sockets[name] { return (socket, true) }
        let socket = try ListeningSocket(host: address.host, port: Int(address.port))
        manager?.keep(socket.descriptor, named: name)
        return (socket, false)
    }
}

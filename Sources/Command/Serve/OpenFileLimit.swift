import Cluster
import Gateways
import Glibc
import HTTPServer
import PluralNouns

/// How many files and connections this process may have open at the same time. Shells and service managers start programs with a low limit, for the
/// sake of old ones, and expect others to raise it (systemd.exec(5), LimitNOFILE).
enum OpenFileLimit {
    /// Raises the limit as far as the system allows.
    /// - Returns: the new limit.
    @discardableResult
    static func raise() -> Int {
        let files = Int32(RLIMIT_NOFILE.rawValue)
        var limit = rlimit()
        guard getrlimit(files, &limit) == 0 else { return 1_024 }
        let former = limit.rlim_cur
        limit.rlim_cur = limit.rlim_max
        if former < limit.rlim_max, setrlimit(files, &limit) != 0 { limit.rlim_cur = former }
        return Int(clamping: limit.rlim_cur)
    }
}

/// How many connections a server accepts at the same time.
struct ConnectionLimits: Equatable {
    /// HTTP connections of browsers and programs.
    var http: Int
    /// Connections of native clients.
    var clients: Int

    /// Lowers the limits if too few files would be left for the log, snapshots, the search index and the other servers.
    func within(openFiles: Int) -> ConnectionLimits {
        let quarter = (openFiles - min(256, openFiles / 2)) / 4
        return ConnectionLimits(http: min(http, quarter * 3), clients: min(clients, quarter))
    }
}

extension ServePlan {
    /// Limits the connections to the number of files that this process may have open.
    mutating func limitConnections() {
        let openFiles = OpenFileLimit.raise()
        let wanted = ConnectionLimits(http: gateway.connections, clients: configuration.clientConnections)
        let limits = wanted.within(openFiles: openFiles)
        guard limits != wanted else { return }
        gateway.connections = limits.http
        configuration.clientConnections = limits.clients
        log.warn(
            "this process may have \(openFiles, "file") open at once: it accepts \(limits.http, "connection") by HTTP and \(limits.clients) of native "
                + "clients. A higher limit (ulimit -Hn, LimitNOFILE) lets more in.")
    }
}

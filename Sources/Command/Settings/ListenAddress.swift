import Glibc
import StarlingSockets
import WebBasics
import ZeroMQ

/// The `HOST:PORT` that a server listens at.
struct ListenAddress: CustomStringConvertible {
    let endpoint: Endpoint
    /// The address's name in error messages, such as `--http`.
    let name: String

    var host: String { endpoint.host }
    var port: UInt16 { endpoint.port }
    var description: String { endpoint.description }

    /// - Parameters:
    ///   - name: see the property.
    ///   - isOpen: whether other machines may reach the address.
    /// - Throws: if the address is reachable from other machines although `isOpen` is false.
    init(_ text: String, _ name: String, isOpen: Bool = false) throws(CLIError) {
        self.name = name
        do throws(Endpoint.Invalid) {
            endpoint = try Endpoint(reading: text, listens: true).spelledOut
        } catch {
            throw CLIError(.wrongUsage, "\(name): \(error)")
        }
        guard isOpen || endpoint.isLoopback else {
            throw CLIError(
                .wrongUsage,
                """
                \(name): \(text) can be reached from other machines. If they should connect, add --open (in a settings file \
                `open: yes`). Otherwise use 127.0.0.1:\(endpoint.port).
                """)
        }
    }

    /// Whether two servers cannot listen at both addresses.
    func overlaps(_ other: ListenAddress) -> Bool {
        port == other.port && port != 0 && (covers(other) || other.covers(self))
    }

    private func covers(_ other: ListenAddress) -> Bool {
        // `::` also takes connections by IPv4.
        host == other.host || endpoint.isWildcard && (endpoint.isVersion6 || !other.endpoint.isVersion6)
    }

    /// Whether no other socket uses this address now.
    var isFree: Bool { bindError != EADDRINUSE }

    /// Whether this machine does not have the address.
    var isForeign: Bool { bindError == EADDRNOTAVAIL }

    /// The reason why a server could not listen at this address now, and what to do; nil if it could.
    var obstacle: String? {
        switch bindError {
        case 0: return nil
        case EADDRINUSE:
            return
                "the port is in use. Stop what `ss -ltnp 'sport = :\(port)'` shows, or give this server another port"
        case EADDRNOTAVAIL:
            let own = Machine.addresses().map(\.description).joined(separator: ", ")
            return "this machine does not have this address\(own.isEmpty ? "" : ", but \(own)")"
        case EACCES: return "only root and the package's services may listen at a port below 1024"
        case let error: return String(cString: strerror(error))
        }
    }

    /// The error of an attempt to take the address, or 0.
    private var bindError: Int32 {
        // A host name is resolved only when the server listens.
        guard let address = SocketAddress(ip: host, port: port) else { return 0 }
        do {
            close(try ListeningSocket(at: address).descriptor)
            return 0
        } catch {
            return error.code
        }
    }
}

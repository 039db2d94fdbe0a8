/// The addresses at which the server listens.
extension ServePlan {
    /// All addresses, with what they are for.
    var ports: [(purpose: String, address: ListenAddress)] {
        var ports: [(purpose: String, address: ListenAddress)] = [
            ("peers", peer), ("clients", client), ("HTTP", http),
        ]
        if let httpRedirect { ports.append(("HTTP", httpRedirect)) }
        return ports
    }

    /// The addresses whose sockets the service manager keeps open while the server restarts, by the names of the sockets.
    var storedPorts: [String: ListenAddress] {
        var ports = ["http": http]
        ports["http-redirect"] = httpRedirect
        return ports
    }

    /// An error for each address that has the port of an earlier one. Otherwise the server would say that another program uses it.
    static func sharedPorts(_ ports: [(purpose: String, address: ListenAddress)]) -> [CLIError] {
        ports.enumerated().compactMap { index, port in
            ports[..<index].first { $0.address.overlaps(port.address) }.map { purpose, other in
                CLIError(
                    .wrongUsage,
                    "\(port.address.name): the server listens for \(purpose) at \(other) already: give another port")
            }
        }
    }
}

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

    /// Throws if two of the addresses have the same port. Otherwise the server would say that another program uses it.
    func requireSeparatePorts() throws(CLIError) {
        for (index, (_, address)) in ports.enumerated() {
            guard let (purpose, other) = ports[..<index].first(where: { $0.address.overlaps(address) }) else {
                continue
            }
            throw CLIError(
                .wrongUsage, "\(address.name): the server listens for \(purpose) at \(other) already: give another port"
            )
        }
    }
}

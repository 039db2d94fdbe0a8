extension UpFile {
    /// Everything that is wrong with the settings of the servers. Nothing is started.
    func problems() async -> [CLIError] {
        var problems: [CLIError] = []
        var taken: [(server: String, address: ListenAddress)] = []
        for server in servers {
            let settings = Settings(of: server, in: self)
            var check = await ServerCheck(settings)
            for (_, address) in check.ports {
                guard let other = taken.first(where: { $0.address.overlaps(address) }) else { continue }
                check.mistakes.add(
                    CLIError(.wrongUsage, "\(address.name): server \(other.server) listens at \(address) already"))
            }
            taken += check.ports.map { (server.name, $0.address) }
            problems += check.mistakes.all.map { CLIError($0.exitCode, "server \(server.name): \($0.text)") }
        }
        return problems
    }
}

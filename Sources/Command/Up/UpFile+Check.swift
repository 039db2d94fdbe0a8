import Foundation

extension UpFile {
    /// Everything that is wrong with the settings of the servers. Nothing is started.
    func problems() async -> [CLIError] {
        var problems: [CLIError] = []
        var taken: [(server: String, address: ListenAddress)] = []
        for server in servers {
            let settings = Settings(of: server, in: self)
            do throws(CLIError) {
                if let plan = server.settings[.plan], !FileManager.default.fileExists(atPath: plan) {
                    throw CLIError(
                        .wrongUsage,
                        "\(settings.origin(of: .plan)): \(plan) is not there; `starling cluster plan` makes plan files")
                }
                for (_, address) in try await ServerCheck.plan(settings)?.ports ?? [] {
                    if let other = taken.first(where: { $0.address.overlaps(address) }) {
                        throw CLIError(
                            .wrongUsage, "\(address.name): server \(other.server) listens at \(address) already")
                    }
                    taken.append((server.name, address))
                }
            } catch {
                problems.append(CLIError(error.exitCode, "server \(server.name): \(error.text)"))
            }
        }
        return problems
    }
}

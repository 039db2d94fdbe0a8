import Foundation
import Glibc
import InputFiles
import WebBasics

/// The way in which the site's name follows the living machines. See docs/administration/failover.md.
enum Failover: Equatable {
    /// Each machine is a name server, and answers with the addresses of the servers that pass its health checks.
    case dns
    /// One machine at a time has this address.
    /// - isForwarded: whether the public name leads to a router, which passes connections on to the address.
    case floating(IPAddress, isForwarded: Bool)

    /// The flags with which `setup` does the same on another machine.
    var flags: String {
        switch self {
        case .dns: " --dns-failover"
        case .floating(let address, let isForwarded):
            " --floating-address \(address)" + (isForwarded ? " --forwarded" : "")
        }
    }

    var floatingAddress: IPAddress? {
        if case .floating(let address, _) = self { address } else { nil }
    }

    static func floatingAddress(_ text: String) throws(CLIError) -> IPAddress {
        guard let address = IPAddress(text) else {
            throw CLIError(
                .wrongUsage,
                "a floating address is one IP address without a prefix length, such as 192.0.2.10, and not \"\(text)\"")
        }
        return address
    }
}

/// The folder with the choice of a failover, and with the files of gdnsd or keepalived. Only root can write there.
///
/// Starling runs its own instances of these programs, so it never touches /etc/gdnsd or /etc/keepalived.
struct FailoverFolder {
    let path: String

    init(_ paths: ServicePaths) { path = "\(paths.settings)/failover" }

    var choice: String { "\(path)/choice.json" }
    var keepalived: String { "\(path)/keepalived.conf" }
    /// gdnsd requires this name, and the name `zones`.
    var gdnsd: String { "\(path)/config" }
    var zones: String { "\(path)/zones" }
    /// The records that every zone includes.
    var members: String { "\(path)/members.zone" }
    /// A copy of the files that the running program has read. A reload that failed is repeated, because the copy still differs.
    var loaded: String { "\(path)/loaded" }

    func zone(_ name: String) -> String { "\(zones)/\(name)" }

    /// The choice is not among the server's settings, because the server does not need it, and earlier releases would refuse it.
    private struct Choice: Codable {
        var server: String
        var floatingAddress: String?
        var forwarded: Bool?
    }

    /// - Returns: nil if this machine has no failover.
    func read() throws(CLIError) -> (server: String, failover: Failover)? {
        guard let data = try OptionalFile.contents(choice).map({ Data($0) }) else { return nil }
        if let stored = try? JSONDecoder().decode(Choice.self, from: data) {
            guard let text = stored.floatingAddress else { return (stored.server, .dns) }
            if let address = IPAddress(text) {
                return (stored.server, .floating(address, isForwarded: stored.forwarded ?? false))
            }
        }
        throw CLIError(
            .failed,
            "\(choice) is damaged: delete it, and run `sudo starling setup` with --dns-failover or --floating-address")
    }

    /// - Returns: nil if this server has no failover.
    func failover(of server: String) throws(CLIError) -> Failover? {
        try read().flatMap { $0.server == server ? $0.failover : nil }
    }

    func save(_ failover: Failover, of server: String) throws {
        var stored = Choice(server: server)
        if case .floating(let address, let isForwarded) = failover {
            stored.floatingAddress = address.description
            stored.forwarded = isForwarded
        }
        let encoder = JSONEncoder()
        encoder.outputFormatting = .sortedKeys
        try write(String(decoding: try encoder.encode(stored), as: UTF8.self) + "\n", to: choice)
    }

    /// Writes a file if it differs. Everybody may read it, whatever root's umask is: gdnsd runs as a user of its own.
    func write(_ text: String, to file: String) throws {
        guard FileManager.default.contents(atPath: file) != Data(text.utf8) else { return }
        for folder in [path, UserDirectories.parent(file)] where mkdir(folder, 0o755) == 0 { chmod(folder, 0o755) }
        try NewFile.replace(file, Array(text.utf8), mode: 0o644, forSameReaders: false)
        chmod(file, 0o644)
    }

    /// The names and contents of all files that gdnsd or keepalived reads.
    var contents: String {
        let zoneFiles = ((try? FileManager.default.contentsOfDirectory(atPath: zones)) ?? []).sorted().map(zone)
        return ([keepalived, gdnsd, members] + zoneFiles).compactMap { file in
            FileManager.default.contents(atPath: file).map { "\(file):\n\(String(decoding: $0, as: UTF8.self))" }
        }.joined()
    }

    /// Deletes all files but the zones, which may have the operator's records.
    func clear() {
        for file in [choice, keepalived, gdnsd, members, loaded] { unlink(file) }
        rmdir(path)
    }
}

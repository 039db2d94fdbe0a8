import Foundation
import Glibc

/// The systemd unit that runs gdnsd or keepalived for Starling, and the Debian packages that it needs.
enum FailoverService {
    case nameServer, floatingAddress

    init(_ failover: Failover) { self = failover == .dns ? .nameServer : .floatingAddress }

    var unit: String { self == .nameServer ? "starling-dns.service" : "starling-floating.service" }
    var program: String { self == .nameServer ? "gdnsd" : "keepalived" }
    /// The timer that lets the files follow the members. keepalived's file does not depend on them.
    private var timers: [String] { self == .nameServer ? ["starling-dns-update.timer"] : [] }

    var isActive: Bool { (try? Self.systemctl.run(["is-active", "--quiet", unit]).code) == 0 }

    private static var systemctl: SystemTool { SystemTool("/usr/bin/systemctl") }

    private func control(_ words: [String]) throws(CLIError) {
        let result = try Self.systemctl.run(["--quiet"] + words)
        guard result.code != 0 else { return }
        throw CLIError(
            .failed,
            "`systemctl \(words.joined(separator: " "))` fails: \(result.output.trimmingCharacters(in: .newlines))\n"
                + "`sudo journalctl -u \(unit)` shows more")
    }

    // MARK: - Packages

    var missingPackages: [String] {
        let programs =
            self == .nameServer
            ? ["gdnsd": "/usr/sbin/gdnsd"]
            : ["keepalived": "/usr/sbin/keepalived", "iputils-arping": FailoverFaults.arping]
        return programs.merging(["curl": HealthProbe.program]) { $1 }.filter { access($0.value, X_OK) != 0 }.keys
            .sorted()
    }

    func install() throws(CLIError) {
        let packages = missingPackages
        guard !packages.isEmpty else { return }
        Terminal.progress("installing \(packages.joined(separator: ", "))\n")
        guard packages.contains("gdnsd") else { return try Self.install(packages) }
        // The package would start a gdnsd of its own, at port 53 of all addresses.
        try control(["mask", "--runtime", "gdnsd.service"])
        defer {
            try? control(["unmask", "--runtime", "gdnsd.service"])
            try? control(["disable", "gdnsd.service"])
        }
        try Self.install(packages)
    }

    private static func install(_ packages: [String]) throws(CLIError) {
        let apt = SystemTool("/usr/bin/apt-get")
        let environment = ProcessInfo.processInfo.environment.merging(["DEBIAN_FRONTEND": "noninteractive"]) { $1 }
        // A new machine often installs updates by itself, and holds the lock meanwhile.
        let words =
            ["install", "-qy", "--no-install-recommends", "--no-remove", "-oDPkg::Lock::Timeout=120"] + packages
        guard try apt.run(words, environment: environment).code != 0 else { return }
        // The lists of packages may be missing or outdated.
        _ = try apt.run(["update", "-q"], environment: environment)
        let result = try apt.run(words, environment: environment)
        guard result.code != 0 else { return }
        throw CLIError(
            .failed,
            "apt-get cannot install \(packages.joined(separator: ", ")). Repeat this command when it can:\n"
                + result.output.split(separator: "\n").suffix(5).joined(separator: "\n"))
    }

    // MARK: - The unit

    /// Stops the timer until `enable`, so that only one process writes the files.
    func pauseUpdates() throws(CLIError) {
        for timer in timers { try control(["stop", timer, timer.replacing(".timer", with: ".service")]) }
    }

    /// Starts the service now and at every start of the machine. A running one reads changed files.
    /// - Returns: whether the service has started or read files.
    @discardableResult
    func enable(_ folder: FailoverFolder) throws -> Bool {
        try control(["enable", unit] + timers)
        defer { for timer in timers { try? control(["start", timer]) } }
        if !isActive { unlink(folder.loaded) }
        return try load(folder, by: "reload-or-restart")
    }

    /// Lets the service read changed files. A service that the operator has stopped stays so.
    /// - Returns: whether any had changed.
    func reload(_ folder: FailoverFolder) throws -> Bool { try load(folder, by: "try-reload-or-restart") }

    private func load(_ folder: FailoverFolder, by verb: String) throws -> Bool {
        let contents = folder.contents
        guard FileManager.default.contents(atPath: folder.loaded) != Data(contents.utf8) else { return false }
        if self == .nameServer, let problem = try Self.problem(inZonesOf: folder) { throw CLIError(.failed, problem) }
        try control([verb, unit])
        try folder.write(contents, to: folder.loaded)
        return true
    }

    /// The reason why gdnsd refuses the files, such as a mistake in the operator's records. Nil if it accepts them.
    static func problem(inZonesOf folder: FailoverFolder) throws(CLIError) -> String? {
        let result = try SystemTool("/usr/sbin/gdnsd").run(["-c", folder.path, "checkconf"])
        guard result.code != 0 else { return nil }
        let errors = result.output.split(separator: "\n").filter { !$0.hasPrefix("info:") }
        return "gdnsd refuses the files in \(folder.path): \(errors.joined(separator: "; "))"
    }

    /// Stops the service, also for later starts of the machine. keepalived hands the address over first.
    func disable() throws(CLIError) {
        try pauseUpdates()
        try control(["disable", "--now", unit] + timers)
    }
}

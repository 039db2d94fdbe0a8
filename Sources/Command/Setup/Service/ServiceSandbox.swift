import Foundation
import Glibc

/// The file access that systemd allows a unit of the package. The service runs as its own user, and may write to only a
/// few directories.
struct ServiceSandbox {
    /// The system's directories below which the package's unit may write.
    static let packagedPlaces = ["/var/backups", "/mnt", "/media", "/srv"]

    let unit: String
    private let writable: [String]

    /// - Returns: nil if this machine does not have the unit, or if the unit may write everywhere.
    init?(of unit: String) {
        let names = "ProtectSystem,ReadWritePaths,StateDirectory,LogsDirectory"
        guard let shown = try? SystemTool("/usr/bin/systemctl").run(["show", unit, "-p", names]), shown.code == 0 else {
            return nil
        }
        self.init(of: unit, shown: shown.output)
    }

    /// - Parameter shown: the unit's properties as `systemctl show` prints them.
    init?(of unit: String, shown: String) {
        var values: [Substring: [String]] = [:]
        for line in shown.split(separator: "\n") {
            let parts = line.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            if parts.count == 2 { values[parts[0]] = parts[1].split(separator: " ").map(String.init) }
        }
        guard values["ProtectSystem"] == ["strict"] else { return nil }
        self.unit = unit
        // The minus says that the directory may be missing.
        let named = (values["ReadWritePaths"] ?? []).map { $0.hasPrefix("-") ? String($0.dropFirst()) : $0 }
        let state = (values["StateDirectory"] ?? []).map { "/var/lib/\($0)" }
        let logs = (values["LogsDirectory"] ?? []).map { "/var/log/\($0)" }
        writable = named + state + logs
    }

    /// The places outside its data where a server's service may write. If this machine lacks the unit, as in a dry run,
    /// they are those of the package.
    /// - Returns: nil if the unit may write everywhere.
    static func outsideData(of server: String) -> ServiceSandbox? {
        let unit = "starling@\(server).service"
        let shown = try? SystemTool("/usr/bin/systemctl").run([
            "show", unit, "-p", "LoadState,ProtectSystem,ReadWritePaths",
        ])
        if let shown, shown.output.contains("LoadState=loaded") { return ServiceSandbox(of: unit, shown: shown.output) }
        return ServiceSandbox(
            of: unit, shown: "ProtectSystem=strict\nReadWritePaths=" + packagedPlaces.joined(separator: " "))
    }

    /// The files and folders in the settings that the service cannot use, each with the reason.
    func problems(_ settings: Settings) -> [String] {
        Setting.allCases.filter { $0.isOfServer && $0.isPath }.compactMap { setting in
            guard case .file? = settings.values[setting]?.source, let text = settings[setting] else { return nil }
            let path = UserDirectories.expanded(text)
            let isWritten = setting == .data || setting == .backups
            return (isWritten ? problem(writingTo: path) : problem(reading: path)).map {
                "\(settings.origin(of: setting)): \($0)"
            }
        }
    }

    /// The reason why the service cannot write to a directory, and what to do; nil if it can.
    func problem(writingTo directory: String) -> String? {
        let path = UserDirectories.real(directory)
        let places = writable.map { UserDirectories.real($0) }
        guard !places.contains(where: { path == $0 || path.hasPrefix($0 + "/") }) else { return nil }
        return "\(unit) may not write to \(directory), only to \(writable.joined(separator: ", ")): use a folder there"
    }

    /// The reason why the service cannot read a file, and what to do; nil if it can, or if only root could find out.
    func problem(reading file: String) -> String? {
        guard geteuid() == 0, getpwnam(Machine.user) != nil, FileManager.default.fileExists(atPath: file),
            !Machine.serviceReads(file)
        else { return nil }
        return
            "\(unit) runs as the user \(Machine.user), who cannot read \(file): `chgrp \(Machine.user)` and `chmod 640` it"
    }
}

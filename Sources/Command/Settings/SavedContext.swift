import Foundation
import StarlingClient

/// The cluster that this user's commands and programs connect to by default. A running demo saves itself here if no other cluster
/// is saved, and removes itself when it ends. If none is saved, the machine's own server counts.
struct SavedContext: Codable {
    var servers: [String]
    /// An absolute path.
    var clientFile: String
    /// An absolute path, or nil if there is no operator file.
    var operatorFile: String?
    /// The command that wrote the file.
    var savedBy: String
    /// The process id of the demo, with whose end the context becomes invalid. Nil for other clusters.
    var pid: Int32?

    private(set) var path = ""

    private enum CodingKeys: String, CodingKey {
        case servers
        case clientFile = "client-file"
        case operatorFile = "operator-file"
        case savedBy = "saved-by"
        case pid
    }

    init(servers: [String], clientFile: String, operatorFile: String?, savedBy: String, pid: Int32? = nil) {
        self.servers = servers
        self.clientFile = clientFile
        self.operatorFile = operatorFile
        self.savedBy = savedBy
        self.pid = pid
    }

    func value(of setting: Setting) -> SettingValue? {
        switch setting {
        case .servers:
            servers.isEmpty ? nil : SettingValue(text: servers.joined(separator: ","), source: .context(path))
        case .clientFile: SettingValue(text: clientFile, source: .context(path))
        case .operatorFile: operatorFile.map { SettingValue(text: $0, source: .context(path)) }
        default: nil
        }
    }

    static func file(_ directories: UserDirectories) -> String { directories.config + "/context.json" }

    /// The cluster of the server that `starling setup` made on this machine, or nil if there is none. All users may read the client file,
    /// which contains its own servers.
    private static func ofMachine(_ paths: ServicePaths) -> SavedContext? {
        guard FileManager.default.fileExists(atPath: paths.clientFile) else { return nil }
        let hasOperator = FileManager.default.fileExists(atPath: paths.operatorFile)
        var context = SavedContext(
            servers: [], clientFile: paths.clientFile, operatorFile: hasOperator ? paths.operatorFile : nil,
            savedBy: "starling setup")
        context.path = paths.clientFile
        return context
    }

    /// The user's saved context, or else the machine's own. Ignores that of a demo that was killed.
    static func read(
        _ directories: UserDirectories, machine paths: ServicePaths = ServicePaths()
    ) throws(CLIError) -> SavedContext? {
        let path = file(directories)
        guard let data = FileManager.default.contents(atPath: path) else { return ofMachine(paths) }
        var context: SavedContext
        do {
            context = try JSONDecoder().decode(SavedContext.self, from: data)
            context.path = path
        } catch {
            throw CLIError(
                .wrongUsage, "the saved context \(path) cannot be read. Remove it; `starling demo` writes it again.")
        }
        return ClientFile.isOver(demo: context.pid) ? ofMachine(paths) : context
    }

    /// Saves the context, and replaces any other one.
    /// - Returns: the path of the file.
    @discardableResult
    func save(_ directories: UserDirectories = UserDirectories()) throws(CLIError) -> String {
        let path = Self.file(directories)
        try write(to: path, directories)
        return path
    }

    func write(to path: String, _ directories: UserDirectories) throws(CLIError) {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        do {
            try FileManager.default.createDirectory(atPath: directories.config, withIntermediateDirectories: true)
            try encoder.encode(self).write(to: URL(fileURLWithPath: path), options: .atomic)
        } catch {
            throw CLIError(.failed, "the context cannot be saved at \(path): \(error.localizedDescription)")
        }
    }
}

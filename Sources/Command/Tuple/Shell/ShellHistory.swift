import Foundation

/// The history of all shells of this user, in a file that only its owner can read. Several shells can append to it at the same time.
struct ShellHistory {
    static let limit = 1_000
    /// Longer lines are not saved.
    static let lineBytes = 4_096

    let path: String

    init(_ directories: UserDirectories = UserDirectories()) {
        path = directories.state + "/tuple-history"
    }

    /// Reads the last lines, the oldest first. If the file has twice as many lines as the limit, the older ones are removed from it.
    func load() -> [String] {
        guard let data = FileManager.default.contents(atPath: path) else { return [] }
        let all = String(decoding: data, as: UTF8.self).split(separator: "\n").map(String.init)
        let lines = Array(all.suffix(Self.limit))
        if all.count >= 2 * Self.limit {
            let new = path + ".new"
            try? FileManager.default.removeItem(atPath: new)
            if (try? append(lines, to: new)) != nil { rename(new, path) }
        }
        return lines
    }

    func append(_ line: String) throws(CLIError) {
        guard line.utf8.count <= Self.lineBytes else { return }
        do {
            try FileManager.default.createDirectory(
                atPath: UserDirectories.parent(path), withIntermediateDirectories: true,
                attributes: [.posixPermissions: 0o700])
            try append([line], to: path)
        } catch {
            throw CLIError(.failed, "the history cannot be kept in \(path): \(error.localizedDescription)")
        }
    }

    private func append(_ lines: [String], to path: String) throws {
        let file = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0o600)
        guard file >= 0, fchmod(file, 0o600) == 0 else { throw CocoaError(.fileWriteNoPermission) }
        try FileHandle(fileDescriptor: file, closeOnDealloc: true)
            .write(contentsOf: Data(lines.map { $0 + "\n" }.joined().utf8))
    }
}

import Cluster
import Foundation
import StarlingClient

extension SavedContext {
    private static let demo = "starling demo"

    /// The part of the file that says which command wrote it.
    private struct Author: Decodable {
        var savedBy: String?
        var pid: Int32?

        enum CodingKeys: String, CodingKey {
            case savedBy = "saved-by"
            case pid
        }

        /// Demos of earlier versions did not remove their file when they ended, and did not store their process id.
        var isFormerDemo: Bool { savedBy == SavedContext.demo && (pid == nil || ClientFile.isOver(demo: pid)) }
    }

    /// The context of a demo that this process runs.
    init(demo cluster: DemoCluster) {
        self.init(
            servers: cluster.plan.servers.map(\.clientAddress), clientFile: cluster.directory.clientFile,
            operatorFile: cluster.directory.operatorFile, savedBy: Self.demo, pid: getpid())
    }

    private static func author(_ path: String) -> Author? {
        FileManager.default.contents(atPath: path).flatMap { try? JSONDecoder().decode(Author.self, from: $0) }
    }

    /// Saves this demo, unless another cluster or another running demo is saved.
    /// - Returns: whether this demo is the one that is saved.
    func offer(_ directories: UserDirectories = UserDirectories()) throws(CLIError) -> Bool {
        let path = Self.file(directories)
        if FileManager.default.fileExists(atPath: path) {
            let author = Self.author(path)
            if let author, author.pid == pid { return true }
            guard author?.isFormerDemo ?? true else { return false }
            unlink(path)
        }
        // Write a draft and link it: unlike `rename`, `link` never replaces a file that another process has saved in the meantime.
        let draft = "\(path).\(getpid())"
        try write(to: draft, directories)
        defer { unlink(draft) }
        if link(draft, path) == 0 { return true }
        guard errno == EEXIST else {
            throw CLIError(.failed, "the context cannot be saved at \(path): \(String(cString: strerror(errno)))")
        }
        return false
    }

    /// Removes the saved context if it is the one of this demo.
    func withdraw(_ directories: UserDirectories = UserDirectories()) {
        let path = Self.file(directories)
        if Self.author(path)?.pid == pid { unlink(path) }
    }
}

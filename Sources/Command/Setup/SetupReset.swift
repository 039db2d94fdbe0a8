import Cluster
import ClusterStatus
import Foundation
import Glibc
import Raft
import StarlingClient
import WebBasics
import WriteAheadLog
import ZeroMQ

/// Removes a server from this machine, so that `setup` can begin anew. Its settings and data move to folders beside them, because a mistake could
/// otherwise cost all posts.
struct SetupReset {
    /// The server's name, or nil for the only one of this machine.
    let name: String?
    var paths = ServicePaths()

    /// A part of the names of files that are moved aside now.
    static var newMark: String { "before-" + Timestamp.now.filter { $0.isLetter || $0.isNumber } }

    /// - Parameters:
    ///   - asks: whether to ask for confirmation.
    ///   - force: whether to remove a server that the cluster still counts on.
    func run(asks: Bool, force: Bool, dryRun: Bool) async throws {
        guard let name = try chosenServer() else {
            return Terminal.line("There is no server on this machine: `sudo starling setup` makes one.")
        }
        if !force { try await requireNoMember(name) }
        let moves = moves(of: name, Self.newMark)
        Terminal.line("Server \(name) will stop for good. Posts and accounts that no other server has will be offline.")
        Terminal.line("These files move:")
        for move in moves { Terminal.line("  \(move.from) -> \(move.to)") }
        if let note = noteOnBackups(of: name) { Terminal.line(note) }
        let failover = try FailoverFolder(paths).failover(of: name).map(FailoverService.init)
        if let failover { Terminal.line("The service \(failover.unit) will stop, too.") }
        if dryRun { return }
        if asks { try confirm(name) }
        try failover?.disable()
        try await Service(name).disable()
        try perform(moves, of: name)
        try forgetContext()
        Terminal.line("`sudo starling setup` starts over. Delete the moved files when you no longer need them.")
    }

    /// - Returns: nil if there is no server.
    func chosenServer() throws(CLIError) -> String? {
        let folders = Self.contents(paths.data).filter { name in
            PlannedServer.isValid(name: name) && !Self.contents(paths.data(of: name)).isEmpty
        }
        let servers = Set(paths.servers + folders).sorted()
        if let name, !servers.isEmpty {
            guard servers.contains(name) else {
                throw CLIError(.notFound, "this machine has no server \(name), but \(QuorumForesight.list(servers))")
            }
            return name
        }
        guard servers.count < 2 else {
            throw CLIError(.wrongUsage, "this machine has the servers \(QuorumForesight.list(servers)): give --name")
        }
        return servers.first
    }

    /// Says whether the backups move with the data, which the admin is about to delete. Nil if the server has no place for them.
    func noteOnBackups(of name: String) -> String? {
        let data = UserDirectories.real(paths.data(of: name))
        let place = KeptBackupPlace(paths: paths).settings(of: name).flatMap { PlaceChoice($0) }
        let folder = UserDirectories.real(place?.name ?? data + "/backups")
        if let place, place.folder == nil || !folder.hasPrefix(data + "/") {
            return "The backups stay in \(place.name). The next `setup` uses that place again."
        }
        guard !Self.contents(folder).isEmpty else { return nil }
        return
            "The backups in \(folder) move with the data. Before you delete the moved data, copy them to another folder, and give that folder to `setup --backups`."
    }

    private func confirm(_ name: String) throws(CLIError) {
        guard isatty(STDIN_FILENO) == 1 else {
            throw CLIError(.wrongUsage, "nothing was changed: use --yes if this is what you want")
        }
        Terminal.text("Type the server's name, \(name), to continue: ")
        guard readLine() == name else { throw CLIError(.failed, "that is not its name; nothing was changed") }
    }

    // MARK: - The cluster

    /// Refuses while other servers count on this one. It would take a place in their majority for good.
    private func requireNoMember(_ name: String) async throws {
        // A server that was removed from its cluster notes this in its data directory.
        let written = (try? ConfigFile(path: paths.settings(of: name)).values)?[.plan]
        guard let own = try paths.storedPlan(of: name) ?? written.flatMap({ try? ServerPlan.read(from: $0) }),
            !FileManager.default.fileExists(atPath: paths.data(of: name) + "/removed")
        else { return }
        let known = try? ClientPlan.read(from: paths.clientFile)
        let others = known.flatMap { $0.cluster == own.cluster ? $0.servers : nil } ?? []
        var settings = ClientSettings()
        settings.cluster = own.cluster.rawValue
        settings.operationTimeout = 5_000
        // Behind NAT, the machine may not reach its own public address.
        let local = (["127.0.0.1"] + Machine.addresses().map(\.description)).map {
            ServerAddresses(own.own).at($0).server(name, own.keys.publicKey)
        }
        let client = try StarlingClient(
            servers: (local + own.servers + others).compactMap {
                ServerEndpoint($0.clientAddress, publicKey: $0.publicKey)
            },
            settings: settings)
        let status = try? await client.clusterStatus()
        await client.close()
        if let problem = Self.problem(own, status) { throw CLIError(.failed, "nothing was changed: \(problem)") }
    }

    /// The reason not to remove the server, or nil if no other server counts on it.
    /// - Parameter status: nil if no server answered.
    static func problem(_ own: ServerPlan, _ status: ClusterStatus?) -> String? {
        guard let status else {
            return
                "no server of its cluster answers, so others may still count on \(own.name). Start it with `systemctl start starling@\(own.name)`, or add --force"
        }
        let isMember = status.members.contains { $0.publicKey == own.keys.publicKey.z85 }
        guard isMember, status.members.count > 1 else { return nil }
        return
            "\(own.name) is a member of a cluster of \(status.members.count). Run `sudo starling cluster remove \(own.name)` first, or add --force to abandon the cluster"
    }

    // MARK: - Files

    struct Move: Equatable {
        var from: String
        var to: String
        /// Whether an empty folder stays behind, because a symbolic link leads to it.
        var leavesFolder = false

        func perform() throws(CLIError) {
            var status = stat()
            let folder = UserDirectories.parent(to)
            guard stat(from, &status) == 0, mkdir(folder, 0o700) == 0 || errno == EEXIST, rename(from, to) == 0 else {
                let reason =
                    errno == EBUSY ? "a file system is mounted there: empty it" : String(cString: strerror(errno))
                throw CLIError(.failed, "\(from) cannot be moved: \(reason). Then repeat this command.")
            }
            guard leavesFolder else { return }
            guard mkdir(from, 0o700) == 0, chown(from, status.st_uid, status.st_gid) == 0 else {
                throw CLIError(.failed, "the folder \(from) cannot be made again: \(String(cString: strerror(errno)))")
            }
        }
    }

    /// Moves the files of a server that has stopped.
    /// - Throws: if another program runs the server, such as `starling up`. It would begin anew in an empty directory.
    func perform(_ moves: [Move], of name: String) throws(CLIError) {
        let (data, files) = (paths.data(of: name), PosixFileSystem())
        if !LogDirectory.isNew(data, files: files) {
            do throws(LogDirectoryError) {
                try LogDirectory.open(data, files: files, holder: "pid \(getpid()), setup --reset").close()
            } catch {
                // Damaged data can be moved, too.
                if case .inUse(_, let holder) = error {
                    throw CLIError(
                        .failed,
                        "nothing was moved: another program uses \(data) (\(holder)). Stop it, and repeat this command."
                    )
                }
            }
        }
        try KeptBackupPlace(paths: paths).keep(of: name, through: moves)
        for move in moves { try move.perform() }
    }

    /// The files of a server. Without other servers here, this includes the files that all servers of the machine share.
    /// - Parameter mark: a part of the new names.
    func moves(of name: String, _ mark: String) -> [Move] {
        var files = [paths.settings(of: name), paths.plan(of: name)]
        if paths.servers.allSatisfy({ $0 == name }) {
            files += [paths.clientFile, paths.operatorFile, UserDirectories.parent(paths.webKey)]
        }
        let failover = FailoverFolder(paths)
        if paths.servers.allSatisfy({ $0 == name }) || (try? failover.failover(of: name)) != nil {
            files.append(failover.path)
        }
        var moves: [Move] = []
        // The data may be on another disk. It comes first, because only its move may be refused.
        let data = URL(fileURLWithPath: paths.data(of: name)).resolvingSymlinksInPath().path
        if !Self.contents(data).isEmpty {
            moves.append(Move(from: data, to: "\(data).\(mark)", leavesFolder: data != paths.data(of: name)))
        }
        return moves
            + files.filter { FileManager.default.fileExists(atPath: $0) }.map { file in
                Move(from: file, to: "\(paths.settings)/\(name).\(mark)/\(UserDirectories.name(file))")
            }
    }

    private static func contents(_ folder: String) -> [String] {
        // Each ext4 file system has the folder `lost+found`.
        ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).filter { $0 != "lost+found" }
    }

    /// Removes the default cluster of root's commands, if it was this one.
    private func forgetContext() throws(CLIError) {
        let directories = UserDirectories()
        guard !FileManager.default.fileExists(atPath: paths.clientFile),
            try SavedContext.read(directories)?.clientFile == paths.clientFile
        else { return }
        unlink(SavedContext.file(directories))
    }
}

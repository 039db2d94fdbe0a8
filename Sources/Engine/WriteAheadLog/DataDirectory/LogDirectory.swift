import ByteCoding
import Raft

/// A server's data directory, locked for this process. It has the server's identity, its first configuration, and whether its log needs repair. The
/// directory also contains log segments and snapshots. docs/formats/write-ahead-log.md lists all files.
///
/// At the first start, call `open`, `initialise` (which makes the node's id durable before others learn it), and `adopt` once all servers agree. Each
/// step is durable when it returns, and may be repeated after a crash. Use a directory from one thread at a time.
public struct LogDirectory<Files: FileSystem>: Sendable {
    public let files: Files
    public let path: String
    /// Nil until `initialise`.
    public private(set) var identity: LogIdentity?
    /// Nil until `adopt`.
    public private(set) var firstConfiguration: Configuration?
    /// The configuration that this server has promised to adopt at the first start if all others promise the same. Nil until `hold`.
    public private(set) var heldConfiguration: Configuration?
    /// Why this server must not vote, until `WriteAheadLog.markRepaired`; nil if it may.
    public private(set) var pendingRepair: String?
    /// While repair is pending, a lower bound of the term that was in force when the damage was found.
    public private(set) var pendingRepairTerm = Term.zero
    /// This server's removal from the cluster; nil if it is a member as far as it knows. It must remember this, because the others have forgotten it
    /// and would not tell it again.
    public private(set) var removal: Removal?
    /// The cluster that wrote this data first; nil if it was this one.
    public private(set) var origin: DataOrigin?
    private let lock: Files.Lock

    public struct Removal: Equatable, Sendable, CustomStringConvertible {
        /// The index of the configuration that removed this server; nil if its log does not have it.
        public var index: LogIndex?

        public var description: String {
            "removed from the cluster" + (index.map { " at log index \($0)" } ?? "")
        }
    }

    /// The path of the plan of a server that joins.
    public static func planFile(in path: String) -> String { join(path, FileNames.plan) }

    /// Whether a directory has no data of any server. This is also true if the directory does not exist.
    public static func isEmpty(_ path: String, files: Files) -> Bool {
        names(in: path, files)?.allSatisfy { [FileNames.lock, FileNames.lostAndFound].contains($0) } ?? false
    }

    /// Whether a server would begin anew in a directory, because it contains no server's identity. This is also true if the directory does not exist.
    public static func isNew(_ path: String, files: Files) -> Bool {
        names(in: path, files).map { !$0.contains(FileNames.identity) } ?? false
    }

    /// The names in a directory, which may be missing; nil if it cannot be read.
    private static func names(in path: String, _ files: Files) -> [String]? {
        do throws(FileSystemError) {
            return try files.list(path)
        } catch {
            return error.code == .notFound ? [] : nil
        }
    }

    /// The path of the files that are too large for tuples. A restore puts them there before the directory is initialised.
    public static func blobs(in path: String) -> String { join(path, FileNames.blobs) }

    public var isInitialised: Bool { identity != nil }
    public var hasConfiguration: Bool { firstConfiguration != nil }

    /// Opens and locks a data directory. Creates it if it does not exist.
    /// - Parameters:
    ///   - cluster: if not nil, refuses the directory of another cluster.
    ///   - node: if not nil, refuses the directory of another node.
    ///   - holder: how error messages of other processes describe this one, e.g. "pid 4711".
    public static func open(
        _ path: String, files: Files, cluster: ClusterID? = nil, node: NodeID? = nil, holder: String
    ) throws(LogDirectoryError) -> LogDirectory {
        try attempt { () throws(FileSystemError) in try files.createDirectory(path) }
        try refuseForeignDirectory(path, files)
        let lock = try takeLock(path, files, holder)
        var directory = LogDirectory(files: files, path: path, lock: lock)
        do throws(LogDirectoryError) {
            try directory.load()
            try directory.check(cluster: cluster, node: node)
        } catch {
            lock.close()
            throw error
        }
        return directory
    }

    private init(files: Files, path: String, lock: Files.Lock) {
        self.files = files
        self.path = path
        self.lock = lock
    }

    /// Releases the lock, so that another process can use the directory.
    public func close() { lock.close() }

    /// Binds this directory to a node permanently. Repeating this with the same values has no effect.
    /// - Parameters:
    ///   - nodeID: chosen at random by the caller, once.
    ///   - secret: see `LogIdentity.secret`. Simulations choose it, so that they can be repeated.
    ///   - repair: why the node must not vote yet, and the known term. This is durable before the identity.
    public mutating func initialise(
        clusterID: ClusterID, nodeID: NodeID, name: String, secret: UInt64 = .random(in: 1 ... .max),
        awaiting repair: (reason: String, term: Term)? = nil
    ) throws(LogDirectoryError) {
        let wanted = LogIdentity(cluster: clusterID, node: nodeID, name: name, secret: secret)
        if let identity {
            guard identity == wanted else { throw .alreadyInitialised(path: path, as: identity) }
            return
        }
        let allowed = name.utf8.allSatisfy { (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == 0x2D }
        guard (1...63).contains(name.utf8.count), allowed else { throw .badName(name) }
        if let repair { try demandRepair(repair.reason, term: repair.term, of: wanted) }
        try publish(wanted.fileHeader().encoded(body: Array(name.utf8)), as: FileNames.identity)
        identity = wanted
    }

    /// Stores the configuration that this server promises to adopt. A directory can hold only one, ever. Repeating this has no effect.
    public mutating func hold(_ configuration: Configuration) throws(LogDirectoryError) {
        guard let identity else { throw .notInitialised(path: path) }
        if let heldConfiguration {
            guard heldConfiguration == configuration else { throw .otherConfiguration(path: path) }
            return
        }
        try store(configuration, as: FileNames.held, identity)
        heldConfiguration = configuration
    }

    /// Stores the cluster's first configuration. Repeating this with the same one has no effect.
    public mutating func adopt(firstConfiguration configuration: Configuration) throws(LogDirectoryError) {
        guard let identity else { throw .notInitialised(path: path) }
        if let firstConfiguration {
            guard firstConfiguration == configuration else { throw .otherConfiguration(path: path) }
            return
        }
        try store(configuration, as: FileNames.genesis, identity)
        firstConfiguration = configuration
    }

    private func store(
        _ configuration: Configuration, as name: String, _ identity: LogIdentity
    ) throws(LogDirectoryError) {
        let genesis = SnapshotMetadata(
            index: .zero, term: .zero, configuration: configuration, configurationIndex: .zero)
        guard genesis.isReadable else { throw .malformedConfiguration }
        var body = ByteWriter()
        configuration.encode(into: &body)
        let header = FileHeader(magic: .genesis, cluster: identity.cluster, node: identity.node)
        try publish(header.encoded(body: body.take()), as: name)
    }

    /// Makes durable that this server must neither vote nor lead, and why. Several calls keep the first reason and the highest term.
    mutating func demandRepair(_ reason: String, term: Term) throws(LogDirectoryError) {
        guard let identity else { throw .notInitialised(path: path) }
        try demandRepair(reason, term: term, of: identity)
    }

    private mutating func demandRepair(
        _ reason: String, term: Term, of identity: LogIdentity
    ) throws(LogDirectoryError) {
        guard pendingRepair == nil || term > pendingRepairTerm else { return }
        let reason = pendingRepair ?? reason
        let header = FileHeader(
            magic: .repair, cluster: identity.cluster, node: identity.node, fields: (term.rawValue, 0, 0, 0))
        let bytes = header.encoded(body: Array(reason.utf8))
        do throws(LogDirectoryError) {
            try publish(bytes, as: FileNames.repair)
        } catch {
            // A damaged log must open even on a full disk. So delete a reserved file to make room.
            guard case .file(let cause) = error, cause.isNoSpace, try giveUpReserve() else { throw error }
            try publish(bytes, as: FileNames.repair)
        }
        pendingRepair = reason
        pendingRepairTerm = term
    }

    /// Makes durable that this server was removed. Any thread may call this, because it affects no other file.
    public func noteRemoval(at index: LogIndex?) throws(LogDirectoryError) {
        guard let identity else { throw .notInitialised(path: path) }
        let header = FileHeader(
            magic: .removal, cluster: identity.cluster, node: identity.node,
            fields: (index?.rawValue ?? 0, 0, 0, 0))
        try publish(header.encoded(), as: FileNames.removed)
    }

    /// - Returns: false if there is no such file.
    private func giveUpReserve() throws(LogDirectoryError) -> Bool {
        try attempt { () throws(FileSystemError) in
            let names = try files.list(path)
            guard
                let name = names.first(where: { FileNames.preparedNumber($0) != nil })
                    ?? names.first(where: FileNames.isReserve)
            else { return false }
            try files.remove(join(path, name))
            try files.syncDirectory(path)
            return true
        }
    }

    mutating func endRepair() throws(LogDirectoryError) {
        guard pendingRepair != nil else { return }
        try attempt { () throws(FileSystemError) in
            try files.remove(join(path, FileNames.repair))
            try files.syncDirectory(path)
        }
        pendingRepair = nil
        pendingRepairTerm = .zero
    }

    private func publish(_ bytes: [UInt8], as name: String) throws(LogDirectoryError) {
        try attempt { () throws(FileSystemError) in try files.publish(bytes, as: name, in: path) }
    }

    // MARK: - Reading

    private mutating func load() throws(LogDirectoryError) {
        // An earlier process may have renamed files and crashed before it synced the directory. Make these names durable first.
        try attempt { () throws(FileSystemError) in try files.syncDirectory(path) }
        try RecoveryCompletion(files: files, path: path).finish()
        let names = try attempt { () throws(FileSystemError) in try files.list(path) }
        guard names.contains(FileNames.identity) else { return }
        let (header, body) = try read(FileNames.identity, .identity)
        guard let name = String(validating: body, as: UTF8.self) else {
            throw .damaged(file: join(path, FileNames.identity), reason: "the name is not UTF-8")
        }
        let identity = LogIdentity(header, name: name)
        self.identity = identity
        if names.contains(FileNames.genesis) {
            firstConfiguration = try readConfiguration(FileNames.genesis, identity)
        }
        if names.contains(FileNames.held) {
            do throws(LogDirectoryError) {
                heldConfiguration = try readConfiguration(FileNames.held, identity)
            } catch {
                // The server has adopted its first configuration, so the promise is no longer needed.
                guard firstConfiguration != nil, case .damaged = error else { throw error }
            }
        }
        if names.contains(FileNames.repair) {
            try readRepair()
        }
        if names.contains(FileNames.removed) { try readRemoval(identity) }
        if names.contains(FileNames.origin) { origin = try readOrigin() }
    }

    /// Reads whether this server was removed. Ignores a file that is damaged or belongs to another cluster. At worst, the server waits in vain.
    private mutating func readRemoval(_ identity: LogIdentity) throws(LogDirectoryError) {
        let file = join(path, FileNames.removed)
        let bytes = try attempt { () throws(FileSystemError) in try files.contents(of: file) }
        let reading = bytes.withUnsafeBytes { FileHeader.read($0, expecting: .removal) }
        if case .newer = reading { _ = try LogDirectory.valid(reading, file) }
        guard case .valid(let header) = reading, header.cluster == identity.cluster, header.node == identity.node else {
            return
        }
        removal = Removal(index: header.fields.0 == 0 ? nil : LogIndex(header.fields.0))
    }

    /// Reads why the server needs repair. It must not vote if the file exists, even if its contents are damaged.
    private mutating func readRepair() throws(LogDirectoryError) {
        let file = join(path, FileNames.repair)
        let bytes = try attempt { () throws(FileSystemError) in try files.contents(of: file) }
        let (reading, body) = FileHeader.readWithBody(bytes, expecting: .repair)
        switch reading {
        case .newer: _ = try LogDirectory.valid(reading, file)
        case .damaged: pendingRepair = "the reason has become unreadable"
        case .valid(let header):
            pendingRepair = String(decoding: body, as: UTF8.self)
            if header.fields.0 < LogLimits.counterBound { pendingRepairTerm = Term(header.fields.0) }
        }
    }

    private func readConfiguration(
        _ name: String, _ identity: LogIdentity
    ) throws(LogDirectoryError) -> Configuration {
        let file = join(path, name)
        let (header, body) = try read(name, .genesis)
        try LogDirectory.check(header, in: file, against: identity)
        do {
            return try body.withUnsafeBytes { raw in
                var reader = ByteReader(raw)
                let configuration = try Configuration(from: &reader)
                try reader.requireEnd("first configuration")
                return configuration
            }
        } catch {
            throw .damaged(file: file, reason: "\(error)")
        }
    }

    private func read(
        _ name: String, _ magic: FileHeader.Magic
    ) throws(LogDirectoryError) -> (header: FileHeader, body: [UInt8]) {
        let file = join(path, name)
        let bytes = try attempt { () throws(FileSystemError) in try files.contents(of: file) }
        let (reading, body) = FileHeader.readWithBody(bytes, expecting: magic)
        return (try LogDirectory.valid(reading, file), body)
    }

    static func valid(_ reading: FileHeader.Reading, _ file: String) throws(LogDirectoryError) -> FileHeader {
        switch reading {
        case .valid(let header): return header
        case .damaged(let reason): throw .damaged(file: file, reason: reason)
        case .newer(let version):
            throw .newerVersion(file: file, found: version, supported: FileHeader.supportedVersion)
        }
    }

    /// Refuses a file that belongs to another server.
    static func check(
        _ header: FileHeader, in file: String, against identity: LogIdentity
    ) throws(LogDirectoryError) {
        guard header.cluster == identity.cluster else {
            throw .otherCluster(path: file, found: header.cluster, expected: identity.cluster)
        }
        guard header.node == identity.node else {
            throw .otherNode(path: file, found: header.node, expected: identity.node)
        }
    }

    private func check(cluster: ClusterID?, node: NodeID?) throws(LogDirectoryError) {
        guard let identity else { return }
        if let cluster, cluster != identity.cluster {
            throw .otherCluster(path: path, found: identity.cluster, expected: cluster)
        }
        if let node, node != identity.node {
            throw .otherNode(path: path, found: identity.node, expected: node)
        }
    }

    /// Throws if `open` would refuse the directory because of its contents or its path. Changes nothing.
    public static func examine(_ path: String, files: Files) throws(LogDirectoryError) {
        do throws(LogDirectoryError) {
            try refuseForeignDirectory(path, files)
        } catch {
            // `open` will create the directory, or only another user may read it.
            if case .file(let cause) = error, cause.code == .notFound || cause.code == .notPermitted { return }
            throw error
        }
    }

    /// Refuses a directory with other files. This comes before the lock file is created, so that nothing is written into somebody else's directory.
    private static func refuseForeignDirectory(_ path: String, _ files: Files) throws(LogDirectoryError) {
        let names = try attempt { () throws(FileSystemError) in try files.list(path) }
        guard !names.contains(FileNames.identity) else { return }
        // These files may remain from a first start that crashed.
        let own = [
            FileNames.lock, FileNames.identity + FileNames.temporarySuffix, FileNames.plan,
            FileNames.plan + FileNames.temporarySuffix, FileNames.blobs, FileNames.backups, FileNames.lostAndFound,
        ]
        let joins = names.contains(FileNames.plan)
        let foreign = names.filter { !own.contains($0) && !(joins && FileNames.isPEM($0)) }
        guard foreign.isEmpty else {
            let more = foreign.count > 3 ? " and \(foreign.count - 3) more" : ""
            throw .notStarling(path: path, found: foreign.prefix(3).joined(separator: ", ") + more)
        }
    }

    private static func takeLock(
        _ path: String, _ files: Files, _ holder: String
    ) throws(LogDirectoryError) -> Files.Lock {
        let file = join(path, FileNames.lock)
        do throws(FileSystemError) {
            return try files.lock(file, holder: holder)
        } catch {
            guard error.code == .locked else { throw .file(error) }
            let text = (try? files.contents(of: file)).map { String(decoding: $0, as: UTF8.self) } ?? ""
            throw .inUse(path: path, holder: text.isEmpty ? "which one is not known" : text)
        }
    }
}

/// Runs file operations, and converts their errors.
func attempt<Result>(_ body: () throws(FileSystemError) -> Result) throws(LogDirectoryError) -> Result {
    do throws(FileSystemError) {
        return try body()
    } catch {
        throw .file(error)
    }
}

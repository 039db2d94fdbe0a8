import Raft

/// Why a server could not become a cluster of its own. Except after `unfinished`, nothing was changed.
public enum OfflineRecoveryError: Error, Equatable, Sendable, CustomStringConvertible {
    case directory(LogDirectoryError)
    case log(LogError)
    case snapshot(SnapshotError)
    case notInitialised(path: String)
    /// The latest configuration in the log does not include this server.
    case notAMember(name: String, members: [String])
    /// The server has nothing left of the replicated state.
    case nothingLeft(path: String)
    /// The recovery failed after its decision may have become durable. If so, the next start, or a repetition, completes it.
    case unfinished(path: String, reason: String)

    public var description: String {
        switch self {
        case .directory(let error): error.description
        case .log(let error): error.description
        case .snapshot(let error): error.description
        case .notInitialised(let path):
            "\(path) is not the data directory of a server that has ever run: name the one of a server that survived"
        case .notAMember(let name, let members):
            "server \(name) is not a member of the cluster by its own log, which names "
                + "\(members.joined(separator: ", ")): choose another survivor"
        case .nothingLeft(let path):
            "nothing of the cluster's data can be read in \(path), neither a snapshot nor an entry: choose another "
                + "survivor, or restore a backup"
        case .unfinished(let path, let reason):
            "the recovery of \(path) was interrupted (\(reason)): repeat it; it is then finished, or done from its "
                + "beginning"
        }
    }
}

/// Recovery from the permanent loss of a majority. It makes one surviving server a cluster of its own. An operator must decide this, because
/// everything that the lost servers acknowledged and this one does not have is then lost for good.
///
/// The directory gets a new cluster id, so that lost servers that return cannot interfere. It also gets a term above all known ones, and, at the end
/// of its log, a configuration with this server as the only voter. One rename puts all of this into force, so a crash at any step leaves either the
/// old or the new state. Replaced files are kept under names that begin with `before-`. Then the other surviving servers are emptied and join.
public struct OfflineRecovery<Files: FileSystem>: Sendable {
    /// The state of a surviving server, on which the operator bases the decision. Choose the server whose last entry has the highest term and, if
    /// there are several, the highest index.
    public struct Survey: Sendable, Equatable {
        public var identity: LogIdentity
        /// The term and the vote.
        public var hardState: HardState
        public var lastIndex: LogIndex
        public var lastTerm: Term
        public var snapshotIndex: LogIndex
        /// The latest configuration in the log, committed or not.
        public var configuration: Configuration
        /// Why this server's log is damaged; nil if it is not. Everything after the damage is lost, too.
        public var damage: String?
        /// The server's removal from the cluster, if it was removed. Then it may lack later entries of the others.
        public var removal: LogDirectory<Files>.Removal?
        /// The findings of opening the log.
        public var findings: [OpenReport.Finding]

        /// This server's record in the configuration.
        public var own: Member? { configuration[identity.node] }
        /// Whether the server is already a cluster of its own, so that there is nothing to recover.
        public var isAlone: Bool {
            damage == nil && !configuration.isJoint && configuration.members.map(\.id) == [identity.node]
                && configuration.voters == [identity.node]
        }
    }

    public let survey: Survey
    private let directory: LogDirectory<Files>
    private let recovered: RecoveredLog
    private let nextSegmentID: UInt64
    private let options: LogOptions
    package let store: SnapshotStore<Files>

    /// The snapshot with which the new cluster begins; nil if there is none.
    package var snapshot: SnapshotPlace? {
        let snapshot = recovered.snapshot
        return snapshot.index > .zero ? SnapshotPlace(index: snapshot.index, term: snapshot.term) : nil
    }

    /// Locks a data directory and opens its log like a start of the server, which also repairs the effects of a crash.
    /// - Throws: `.directory(.inUse)` while a server runs on it.
    public init(
        _ path: String, files: Files, holder: String, options: LogOptions = LogOptions()
    ) throws(OfflineRecoveryError) {
        self.options = options
        try Self.requireDirectory(path, files)
        do throws(LogDirectoryError) {
            directory = try LogDirectory.open(path, files: files, holder: holder)
        } catch {
            throw .directory(error)
        }
        guard let identity = directory.identity, directory.hasConfiguration else {
            directory.close()
            throw .notInitialised(path: path)
        }
        do throws(OfflineRecoveryError) {
            store = try Self.store(directory)
            let report: OpenReport
            (recovered, nextSegmentID, report) = try Self.read(directory, store, options)
            survey = try Survey(
                identity, recovered, report, damage: recovered.mayVote ? nil : directory.pendingRepair,
                removal: directory.removal)
        } catch {
            directory.close()
            throw error
        }
    }

    /// Releases the directory.
    public func close() { directory.close() }

    /// Makes this server the only voter of a new cluster. Durable when it returns.
    /// - Parameters:
    ///   - cluster: the new cluster's id, which the caller chooses at random. It must differ from the old one.
    ///   - publicKey: the server's new key, 32 bytes; nil to keep the present one.
    ///   - history: moves the log beyond all positions that clients may know from the lost servers. Nil keeps its indices.
    /// - Returns: the server's new record.
    /// - Precondition: not called twice on one value.
    public func perform(
        newCluster cluster: ClusterID, publicKey: [UInt8]? = nil, history: NewHistory? = nil
    ) throws(OfflineRecoveryError) -> Member {
        guard var own = survey.own else {
            throw .notAMember(name: survey.identity.name, members: survey.configuration.members.map(\.name))
        }
        guard survey.lastIndex > .zero else { throw .nothingLeft(path: directory.path) }
        precondition(cluster != survey.identity.cluster, "a recovered cluster has an id of its own")
        own.role = .voter
        own.promoteWhenCaughtUp = false
        if let publicKey {
            own.publicKey = publicKey
            own.nextPublicKey = nil
        }
        let configuration = Configuration(members: [own], featureLevel: survey.configuration.featureLevel)
        let identity = LogIdentity(
            cluster: cluster, node: survey.identity.node, name: survey.identity.name, secret: survey.identity.secret)
        let staging = RecoveryStaging(
            files: directory.files, path: directory.path, identity: identity, former: survey.identity,
            segmentID: nextSegmentID, options: options)
        try staging.write(
            recovered, configuration, lastIndex: survey.lastIndex, lastTerm: survey.lastTerm, store, history)
        if let firstConfiguration = directory.firstConfiguration { try staging.writeIdentity(firstConfiguration) }
        do throws(LogDirectoryError) {
            // The layers above tell one recovery from the next by its time. The site keeps the id of its first cluster.
            let origin = DataOrigin(
                cluster: directory.origin?.cluster ?? survey.identity.cluster,
                time: max(history?.now ?? 0, directory.origin.map { $0.time + 1 } ?? 0))
            try directory.remember(origin, as: FileNames.staged(FileNames.origin))
            try staging.decide()
            try RecoveryCompletion(files: directory.files, path: directory.path).finish()
        } catch {
            throw .unfinished(path: directory.path, reason: error.description)
        }
        return own
    }

    // MARK: - Opening

    /// Refuses a missing directory. `open` would create it, and so hide a mistyped name.
    private static func requireDirectory(_ path: String, _ files: Files) throws(OfflineRecoveryError) {
        do throws(FileSystemError) {
            guard try files.list(path).contains(FileNames.identity) else {
                throw FileSystemError("find an identity in", path, .notFound, "there is none")
            }
        } catch {
            throw error.code == .notFound ? .notInitialised(path: path) : .directory(.file(error))
        }
    }

    private static func store(_ directory: LogDirectory<Files>) throws(OfflineRecoveryError) -> SnapshotStore<Files> {
        do throws(SnapshotError) {
            return try SnapshotStore(directory)
        } catch {
            throw .snapshot(error)
        }
    }

    private static func read(
        _ directory: LogDirectory<Files>, _ store: SnapshotStore<Files>, _ options: LogOptions
    ) throws(OfflineRecoveryError) -> (RecoveredLog, nextSegmentID: UInt64, OpenReport) {
        do throws(LogError) {
            let (log, recovered, report) = try WriteAheadLog.open(directory, snapshots: store, options: options)
            defer { log.close() }
            return (recovered, (log.segments.last ?? 0) &+ 1, report)
        } catch {
            throw .log(error)
        }
    }
}

extension OfflineRecovery.Survey {
    fileprivate init(
        _ identity: LogIdentity, _ recovered: RecoveredLog, _ report: OpenReport, damage: String?,
        removal: LogDirectory<Files>.Removal?
    ) throws(OfflineRecoveryError) {
        self.identity = identity
        hardState = recovered.hardState
        snapshotIndex = recovered.snapshot.index
        lastIndex = max(recovered.entries.last?.index ?? .zero, recovered.snapshot.index)
        lastTerm = recovered.entries.last?.term ?? recovered.snapshot.term
        findings = report.findings
        self.damage = damage
        self.removal = removal
        configuration = recovered.snapshot.configuration
        for entry in recovered.entries where entry.kind == .configuration && entry.index > recovered.snapshot.index {
            guard let decoded = Configuration(payload: entry.payload) else {
                throw .log(.invalidWrite("the configuration at index \(entry.index) cannot be read"))
            }
            configuration = decoded
        }
    }
}

import Raft

/// The origin of data that another cluster wrote. A restore from a backup, or a recovery from the loss of a majority, makes a new cluster with a new
/// id. To people it is still the same site, so its servers must know the former id.
public struct DataOrigin: Equatable, Sendable {
    public var cluster: ClusterID
    /// When the new cluster was made, in milliseconds since 1970.
    public var time: UInt64
    /// Later data that the backup lacks, for the layers above the log.
    public var later: [UInt8]

    public init(cluster: ClusterID, time: UInt64, later: [UInt8] = []) {
        self.cluster = cluster
        self.time = time
        self.later = later
    }
}

extension LogDirectory {
    /// Makes the origin durable. `origin` has it once the directory is opened again.
    func remember(_ origin: DataOrigin, as name: String = FileNames.origin) throws(LogDirectoryError) {
        let header = FileHeader(
            magic: .origin, cluster: origin.cluster, node: identity?.node ?? NodeID(0), fields: (origin.time, 0, 0, 0))
        // Without the later data, the site is still the same. So a large body must not prevent the restore.
        let body = origin.later.count <= header.magic.maximumBody ? origin.later : []
        try attempt { () throws(FileSystemError) in
            try files.publish(header.encoded(body: body), as: name, in: path)
        }
    }

    /// Without its origin, a restored site would open before its restore is finished. So a failed read is an error, and a damaged body costs only
    /// the later data. A file with a damaged header is ignored.
    func readOrigin() throws(LogDirectoryError) -> DataOrigin? {
        let bytes = try attempt { () throws(FileSystemError) in try files.contents(of: join(path, FileNames.origin)) }
        guard case .valid(let header) = bytes.withUnsafeBytes({ FileHeader.read($0, expecting: .origin) }) else {
            return nil
        }
        let (_, body) = FileHeader.readWithBody(bytes, expecting: .origin)
        return DataOrigin(cluster: header.cluster, time: header.fields.0, later: body)
    }
}

import ByteCoding
import Raft

/// Why a snapshot was not written, read or received. This does not affect the log, because a snapshot can be created again.
public enum SnapshotError: Error, Equatable, Sendable, CustomStringConvertible {
    case file(FileSystemError)
    case damaged(file: String, reason: String)
    case newerVersion(file: String, found: UInt32, supported: UInt32)
    case otherCluster(file: String, found: ClusterID, expected: ClusterID)
    /// The file has another index or term than its name or its sender says.
    case otherPlace(file: String, found: SnapshotPlace, expected: SnapshotPlace)
    case notInitialised(path: String)
    /// The metadata could not be read again.
    case malformedMetadata

    public var description: String {
        switch self {
        case .file(let error): error.description
        case .damaged(let file, let reason): "the snapshot \(file) is damaged: \(reason)"
        case .newerVersion(let file, let found, let supported):
            "\(file) has format version \(found), and this program knows versions up to \(supported): "
                + "install the newer program that wrote it"
        case .otherCluster(let file, let found, let expected):
            "\(file) is a snapshot of cluster \(found), not of cluster \(expected)"
        case .otherPlace(let file, let found, let expected): "\(file) should be the \(expected) and is the \(found)"
        case .notInitialised(let path): "the data directory \(path) has no identity yet"
        case .malformedMetadata: "the snapshot's configuration is malformed"
        }
    }
}

enum SnapshotFormat {
    /// The maximum length of a chunk's payload.
    static let maximumChunk = 256 << 10
    /// The length and the checksum before a chunk's payload.
    static let chunkHeader = 8
    /// The end of the file, after the last chunk: a chunk header of zeros, the payload length, the number of chunks, a mark, and the checksum of
    /// everything before.
    static let footer = 8 + 8 + 8 + 8 + 4
    static let endMark = "STARDONE"
}

func snapshotStep<Result>(_ body: () throws(FileSystemError) -> Result) throws(SnapshotError) -> Result {
    do throws(FileSystemError) {
        return try body()
    } catch {
        throw .file(error)
    }
}

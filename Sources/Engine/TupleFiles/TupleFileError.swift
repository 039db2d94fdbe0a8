import ByteCoding
import Storage
import WriteAheadLog

/// Why a state could not be saved or loaded, or why tuples could not move to the tuple file.
package enum TupleFileError: Error, Sendable, CustomStringConvertible {
    case snapshot(SnapshotError)
    case malformed(MalformedBytes)
    case storage(StorageError)
    /// A thin snapshot is useless, because its tuple file is damaged, missing or too old.
    case lost(String)
    /// A thin snapshot is useless, because its tuple file has been changed for a later one.
    case overtaken(String)
    case noRoom(path: String, needed: UInt64, free: UInt64)
    /// A long read still needs rows that the move would delete.
    case inUse(path: String)
    /// The caller has interrupted the work.
    case stopped

    /// Nil unless another snapshot, or the server's peers, may still provide the state.
    package var snapshotProblem: SnapshotProblem? {
        switch self {
        case .lost, .overtaken: .useless(description)
        case .storage(let error) where error.isReadError: .unreadable(description)
        default: nil
        }
    }

    package var description: String {
        switch self {
        case .snapshot(let error): error.description
        case .malformed(let error): error.description
        case .storage(let error): error.description
        case .lost(let reason), .overtaken(let reason): reason
        case .noRoom(let path, let needed, let free):
            "the disk of \(path) has \(free >> 20) MiB free, and the next step needs \(needed >> 20) MiB"
        case .inUse(let path): "a long read still uses \(path)"
        case .stopped: "the server stops"
        }
    }
}

func storing<Result>(_ body: () throws(StorageError) -> Result) throws(TupleFileError) -> Result {
    do { return try body() } catch { throw .storage(error) }
}

func snapshotting<Result>(_ body: () throws(SnapshotError) -> Result) throws(TupleFileError) -> Result {
    do { return try body() } catch { throw .snapshot(error) }
}

func accessing<Result>(_ body: () throws(FileSystemError) -> Result) throws(TupleFileError) -> Result {
    do { return try body() } catch { throw .storage(StorageError(error.path, .fileSystem(error))) }
}

/// Calls a function that only rethrows, and so loses the type of its error.
func rethrowing(_ body: () throws -> Void) throws(TupleFileError) {
    do { try body() } catch { throw error as? TupleFileError ?? .stopped }
}

extension StorageError {
    /// Whether the file has lost its contents. Other failures, such as a full disk, may pass.
    var isLoss: Bool {
        switch cause {
        case .damage: true
        case .fileSystem(let error): error.code == .notFound
        case .statement: false
        }
    }

    /// Whether the disk could not read the file. It may be intact all the same.
    var isReadError: Bool {
        guard case .fileSystem(let error) = cause else { return false }
        return error.code == .inputOutput && error.operation == "read"
    }
}

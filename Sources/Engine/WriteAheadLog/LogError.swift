/// Why an operation of the durable log failed.
public enum LogError: Error, Equatable, Sendable, CustomStringConvertible {
    /// A write or sync has just failed. Its data may or may not be durable, and the log is poisoned from now on.
    case failed(FileSystemError)
    /// A write or sync failed earlier, so nothing was done. The process must end, because only opening the log again shows what is on the disk.
    case poisoned(String)
    /// Entries were refused because there is no room for them, or because no file can be opened. The call had no effect. The log still accepts terms,
    /// votes and snapshot marks. Call `checkRoom` now and then.
    case diskFull(FileSystemError)
    /// The writes violate the order of the log. Nothing was written.
    case invalidWrite(String)
    case directory(LogDirectoryError)
    /// The state in an intact snapshot cannot be built, for this reason. Nothing was given up.
    case notLoaded(String)
    /// No snapshot can be used, for this reason, and the server has no peers. Nothing was given up.
    case noState(String)
    /// A file cannot be read. It may be intact, so nothing was given up.
    case unreadable(FileSystemError)

    /// The error of an operation that did not affect existing data of the log.
    init(_ error: FileSystemError) { self = error.mayPass ? .diskFull(error) : .failed(error) }

    public var description: String {
        switch self {
        case .failed(let error):
            "the log can no longer be trusted to be durable: \(error)"
        case .poisoned(let reason):
            "the log was closed after its first failure (\(reason)); restart the server"
        case .diskFull(let error):
            error.isNoSpace ? "the disk is full: \(error)" : error.description
        case .invalidWrite(let reason):
            "this cannot be appended to the log: \(reason)"
        case .directory(let error):
            error.description
        case .notLoaded(let reason):
            reason
        case .noState(let reason):
            "\(reason). This server has no peers that could repair it, and has changed none of its data"
        case .unreadable(let error):
            "\(error). No data was changed. Check the disk and the file's permissions, and start again: "
                + "docs/administration/troubleshooting.md says what to do if the error stays"
        }
    }
}

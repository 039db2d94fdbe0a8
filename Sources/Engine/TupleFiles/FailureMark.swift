import Storage
import WriteAheadLog

/// A file beside a tuple file that has failed, with the reason. It makes the next start check the whole tuple file, because a start otherwise reads
/// too little to meet the failure again.
enum FailureMark: String, CaseIterable {
    case damaged = ".damaged"
    case unreadable = ".unreadable"

    /// Nil for failures that say nothing about the file, such as a full disk.
    init?(_ error: StorageError) {
        guard error.isLoss || error.isReadError else { return nil }
        self = error.isLoss ? .damaged : .unreadable
    }

    /// If this fails, the next start uses the tuple file until it meets the failure again.
    func write(_ reason: String, beside path: String, in folder: TupleFolder) {
        guard let mark = try? folder.files.open(path + rawValue, .create) else { return }
        try? mark.write(Array(reason.utf8), at: 0)
        try? mark.syncData()
        try? folder.files.syncDirectory(folder.path)
    }

    static func removeAll(beside path: String, in folder: TupleFolder) throws(TupleFileError) {
        try accessing { () throws(FileSystemError) in
            for mark in allCases {
                do throws(FileSystemError) {
                    try folder.files.remove(path + mark.rawValue)
                    try folder.files.syncDirectory(folder.path)
                } catch {
                    guard error.code == .notFound else { throw error }
                }
            }
        }
    }
}

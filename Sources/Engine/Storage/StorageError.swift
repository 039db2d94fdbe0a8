import FileSystems
import Glibc

/// Why a database could not be read or written.
package struct StorageError: Error, Equatable, Sendable, CustomStringConvertible {
    package enum Cause: Equatable, Sendable {
        /// The file does not contain what was written to it.
        case damage(String)
        case fileSystem(FileSystemError)
        /// SQLite refused a statement, with this message.
        case statement(String)
    }

    package var path: String
    /// The place in that file, counted in pages from 1. Nil if the error concerns no single page.
    package var page: Int?
    package var cause: Cause

    package init(_ path: String, page: Int? = nil, _ cause: Cause) {
        self.path = path
        self.page = page
        self.cause = cause
    }

    package var description: String {
        let place = page.map { "page \($0) of \(path)" } ?? path
        switch cause {
        case .damage(let detail): return "\(place) is damaged: \(detail)"
        case .fileSystem(let error): return "cannot \(error.operation) \(place): \(error.message)"
        case .statement(let message): return "\(place): \(message)"
        }
    }
}

/// Runs operations of the file system, and names the page in their error.
func accessing<Result>(
    page: Int? = nil, _ body: () throws(FileSystemError) -> Result
) throws(StorageError) -> Result {
    do {
        return try body()
    } catch {
        throw StorageError(error.path, page: page, .fileSystem(error))
    }
}

/// Like `accessing`, for operations that change nothing. They are repeated for a fifth of a second after an error that may pass.
func reading<Result>(page: Int? = nil, _ body: () throws(FileSystemError) -> Result) throws(StorageError) -> Result {
    var pauseMicroseconds: UInt32 = 2_500
    while true {
        do {
            return try body()
        } catch {
            guard [.inputOutput, .notPermitted].contains(error.code), pauseMicroseconds < 200_000 else {
                throw StorageError(error.path, page: page, .fileSystem(error))
            }
            usleep(pauseMicroseconds)
            pauseMicroseconds *= 4
        }
    }
}

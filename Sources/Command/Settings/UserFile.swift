import Foundation
import InputFiles

/// Reads files that the user names on the command line.
enum UserFile {
    static func text(_ path: String, _ kind: InputKind) throws(CLIError) -> String {
        try checkingUsage { try InputFile.text(UserDirectories.expanded(path), kind) }
    }

    /// Reads a file, or standard input if the path is `-`.
    static func textOrInput(_ path: String, _ kind: InputKind) throws(CLIError) -> String {
        try text(path == "-" ? InputFile.standardInput : path, kind)
    }

    /// The directory that relative paths in a file refer to: the one that contains the file, or the current directory if the file is a pipe.
    static func directory(of path: String) -> String {
        let isUnnamed = path.hasPrefix("/dev/") || path.hasPrefix("/proc/")
        return isUnnamed
            ? FileManager.default.currentDirectoryPath : URL(fileURLWithPath: path).deletingLastPathComponent().path
    }
}

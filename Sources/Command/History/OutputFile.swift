import Foundation
import Glibc
import InputFiles

/// The output file that a user names.
///
/// A regular file is written to a temporary name and renamed when it is complete. Only its owner can read a
/// new file; one that replaces another keeps its owner and mode. Links are followed. Pipes and devices, such
/// as `/dev/stdout`, are written directly.
struct OutputFile {
    let isStream: Bool
    private let path: String
    private let descriptor: Int32
    private var partial: String { path + ".partial" }

    /// - Parameter forSameReaders: whether everybody who could read the replaced file may read the new one. Otherwise, only its owner may.
    init(_ name: String, forSameReaders: Bool = true) throws(CLIError) {
        path = try Self.destination(of: UserDirectories.expanded(name))
        let open = OpenDescriptor.number(named: path)
        let there = try? FileManager.default.attributesOfItem(atPath: path)
        isStream = open != nil || there.map { $0[.type] as? FileAttributeType != .typeRegular } ?? false
        if isStream {
            descriptor = open.map(OpenDescriptor.copy) ?? Glibc.open(path, O_WRONLY | O_CLOEXEC)
            guard descriptor >= 0 else { throw Self.failure(path) }
            FileReaders.takeFromOthers(descriptor)
            return
        }
        unlink(path + ".partial")
        descriptor = Glibc.open(path + ".partial", O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { throw Self.failure(path + ".partial") }
        if let there, let mode = (there[.posixPermissions] as? NSNumber)?.uint32Value,
            let owner = (there[.ownerAccountID] as? NSNumber)?.uint32Value,
            let group = (there[.groupOwnerAccountID] as? NSNumber)?.uint32Value
        {
            // Only root can give a file away.
            _ = fchown(descriptor, owner, group)
            if forSameReaders { fchmod(descriptor, mode) }
        }
    }

    /// Refuses the name of a file that exists, for commands that must not replace one. Pipes and devices are allowed.
    static func checkIsNew(_ name: String) throws(CLIError) {
        let path = try destination(of: UserDirectories.expanded(name))
        let there = try? FileManager.default.attributesOfItem(atPath: path)
        guard OpenDescriptor.number(named: path) == nil, there?[.type] as? FileAttributeType == .typeRegular else {
            return
        }
        throw CLIError(.failed, "\(path) exists already, and is not overwritten")
    }

    /// Follows all links, even if the last one leads to a file that does not exist yet.
    private static func destination(of path: String) throws(CLIError) -> String {
        var path = path
        // The kernel follows this many links, too.
        for _ in 0..<40 {
            guard OpenDescriptor.number(named: path) == nil, let target = OpenDescriptor.target(ofLink: path) else {
                return path
            }
            path = target.hasPrefix("/") ? target : UserDirectories.parent(path) + "/" + target
        }
        throw CLIError(.wrongUsage, "\(path) is a link that leads to itself")
    }

    private static func failure(_ path: String) -> CLIError {
        CLIError(.failed, "\(path) cannot be written: \(String(cString: strerror(errno)))")
    }

    func write(_ text: String) throws(CLIError) { try write(Array(text.utf8)) }

    func write(_ bytes: [UInt8]) throws(CLIError) {
        guard OpenDescriptor.write(bytes, to: descriptor) else {
            throw Self.failure(isStream ? path : partial)
        }
    }

    func finish() throws(CLIError) {
        if isStream {
            close(descriptor)
            return
        }
        guard fsync(descriptor) == 0, close(descriptor) == 0 else { throw Self.failure(partial) }
        guard rename(partial, path) == 0 else { throw Self.failure(path) }
    }
}

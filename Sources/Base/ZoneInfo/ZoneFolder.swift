import Glibc

/// The files of a tz database. All functions block.
struct ZoneFolder: Sendable {
    let path: String

    /// The largest file, `tzdata.zi`, has a tenth of this.
    private static let fileBytes: Int = 1 << 20
    /// These entries are no zones, or mean something else on each machine.
    private static let others: Set<String> = ["localtime", "posixrules", "posix", "right"]

    /// The spelling of a zone's file. Only listed entries can match, so no name leads out of the folder.
    func spelling(of name: String) -> String? {
        var found: [String] = []
        for part in name.lowercased().split(separator: "/", omittingEmptySubsequences: false) {
            guard !part.contains("."), !Self.others.contains(String(part)),
                let entry = entry(String(part), in: found.joined(separator: "/"))
            else { return nil }
            found.append(entry)
        }
        return found.joined(separator: "/")
    }

    private func entry(_ lowercased: String, in folder: String) -> String? {
        guard let listing = opendir("\(path)/\(folder)") else { return nil }
        defer { closedir(listing) }
        while let entry = readdir(listing), let start = entry.pointer(to: \.d_name) {
            let name = String(cString: UnsafeRawPointer(start).assumingMemoryBound(to: CChar.self))
            if name.utf8.count == lowercased.utf8.count, name.lowercased() == lowercased { return name }
        }
        return nil
    }

    /// - Returns: a regular file's bytes, and the time of its last modification in ms since 1970.
    func file(_ name: String) -> (bytes: [UInt8], modified: Int)? {
        let descriptor = open("\(path)/\(name)", O_RDONLY | O_CLOEXEC | O_NONBLOCK)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var status = stat()
        guard fstat(descriptor, &status) == 0, status.st_mode & S_IFMT == S_IFREG, status.st_size <= Self.fileBytes
        else { return nil }
        var bytes = [UInt8](repeating: 0, count: status.st_size)
        guard read(descriptor, &bytes, status.st_size) == status.st_size else { return nil }
        return (bytes, status.st_mtim.tv_sec &* 1_000 &+ status.st_mtim.tv_nsec / 1_000_000)
    }

    /// Changes whenever a file is written or replaced.
    func stamp(of name: String) -> [Int] {
        var status = stat()
        guard stat("\(path)/\(name)", &status) == 0 else { return [] }
        return [Int(truncatingIfNeeded: status.st_ino), status.st_size, status.st_ctim.tv_sec, status.st_ctim.tv_nsec]
    }
}

import Foundation
import Glibc

/// Limits the size of a log to which a server goes on writing. Moves its contents to `FILE.1`, and replaces the older contents there.
struct LogRotation {
    let path: String
    var limit: UInt64 = 64 << 20

    /// Copies the file and truncates it, because the server keeps it open for appending. Lines that it writes between the two steps are lost.
    func perform() {
        let attributes = try? FileManager.default.attributesOfItem(atPath: path)
        guard let size = (attributes?[.size] as? NSNumber)?.uint64Value, size > limit else { return }
        let former = path + ".1"
        unlink(former)
        // If the copy does not fit on the disk, the text is lost. A full disk would stop the server.
        try? FileManager.default.copyItem(atPath: path, toPath: former)
        truncate(path, 0)
    }
}

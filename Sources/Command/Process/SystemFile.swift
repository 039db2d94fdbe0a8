import Foundation

/// Files of the kernel and the system, such as /proc/self/mountinfo.
enum SystemFile {
    /// The whole text; empty if the file cannot be read. `FileManager.contents` returns only the first 4 KiB of the kernel's files, whose size is 0.
    static func text(_ path: String) -> String {
        let data = try? FileHandle(forReadingAtPath: path)?.readToEnd()
        return String(decoding: data ?? Data(), as: UTF8.self)
    }
}

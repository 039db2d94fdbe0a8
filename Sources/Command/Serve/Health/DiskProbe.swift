import Dispatch
import Glibc
import StarlingThreads
import Synchronization

/// Writes, syncs and reads a block on the disk with the data directory. It has its own thread, because the disk may hang.
final class DiskProbe: Sendable {
    struct Outcome: Sendable {
        var error: String?
        var freeBytes: UInt64 = 0
        var bytes: UInt64 = 0
    }

    private let wanted = DispatchSemaphore(value: 0)
    private let isStopped = Atomic(false)

    /// - Parameter done: called after each probe, on its thread.
    func start(in directory: String, _ done: @escaping @Sendable (Outcome) -> Void) throws(ThreadError) {
        try spawnThread(named: "disk probe") { [self] in
            var file: Int32 = -1
            defer { if file >= 0 { close(file) } }
            while true {
                wanted.wait()
                guard !isStopped.load(ordering: .relaxed) else { return }
                done(Self.probe(&file, in: directory))
            }
        }
    }

    func begin() { wanted.signal() }

    func stop() {
        isStopped.store(true, ordering: .relaxed)
        wanted.signal()
    }

    private static func probe(_ file: inout Int32, in directory: String) -> Outcome {
        var outcome = Outcome()
        // A full disk has a check of its own, and so few descriptors are no fault of the disk.
        if let code = exercise(&file, in: directory), ![ENOSPC, EDQUOT, EMFILE, ENFILE, EINTR].contains(code) {
            outcome.error = String(cString: strerror(code))
        }
        var disk = statvfs()
        if statvfs(directory, &disk) == 0 {
            outcome.freeBytes = UInt64(disk.f_bavail) * UInt64(disk.f_frsize)
            outcome.bytes = UInt64(disk.f_blocks) * UInt64(disk.f_frsize)
        }
        return outcome
    }

    /// - Returns: the number of the error, if there is one.
    private static func exercise(_ file: inout Int32, in directory: String) -> Int32? {
        if file < 0 {
            // The file has no name while it is in use, so that no copy or restore of the directory has to know it.
            let path = directory + "/probe"
            file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)
            guard file >= 0 else { return errno }
            unlink(path)
        }
        var block = [UInt8](repeating: 1, count: 4_096)
        guard pwrite(file, block, block.count, 0) >= 0, fdatasync(file) == 0 else { return errno }
        // Otherwise the kernel's cache would answer the read.
        posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED)
        return pread(file, &block, block.count, 0) >= 0 ? nil : errno
    }
}

import CMemory
import Foundation
import Glibc
import Replica
import StarlingThreads

/// The memory that a server may use, in bytes.
enum ServerMemory {
    /// The memory of this machine or of this container (cgroups v2 and v1), whichever is less. All servers on this machine share it.
    static func ofMachine() -> UInt64 {
        let total = field("MemTotal:", of: "/proc/meminfo") ?? 2 << 30
        return min(total, containers().min() ?? .max)
    }

    /// The share of each server, in MiB, if several are started together. A value for the setting `memory-mebibytes`.
    static func share(of servers: Int) -> String { String(max(1, (ofMachine() >> 20) / UInt64(max(1, servers)))) }

    /// The limits of this process's cgroup and of all cgroups around it.
    private static func containers() -> [UInt64] {
        let groups = SystemFile.text("/proc/self/cgroup")
        return groups.split(separator: "\n").flatMap { line -> [UInt64] in
            let parts = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard parts.count == 3, parts[1].isEmpty || parts[1].split(separator: ",").contains("memory") else {
                return []
            }
            let (root, file) =
                parts[1].isEmpty
                ? ("/sys/fs/cgroup", "memory.max") : ("/sys/fs/cgroup/memory", "memory.limit_in_bytes")
            var folder = parts[2].split(separator: "/").map(String.init)
            var limits: [UInt64] = []
            while true {
                let path = ([root] + folder + [file]).joined(separator: "/")
                let text = (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
                if let limit = UInt64(text.trimmingCharacters(in: .whitespacesAndNewlines)) { limits.append(limit) }
                if folder.popLast() == nil { return limits }
            }
        }
    }

    /// Address space that the server's threads and libraries reserve after this check. They use hardly any memory in it.
    private static let laterAddresses: UInt64 = 256 << 20

    /// How much this process may still grow (`ulimit -v`, `ulimit -d`).
    static func ofProcess() -> UInt64 {
        min(
            room(RLIMIT_AS, used: (field("VmSize:", of: "/proc/self/status") ?? 0) + laterAddresses),
            room(RLIMIT_DATA, used: field("VmData:", of: "/proc/self/status") ?? 0))
    }

    private static func room(_ resource: __rlimit_resource, used: UInt64) -> UInt64 {
        guard let limit = limit(of: resource) else { return .max }
        return max(limit / 16, limit - min(limit, used))
    }

    private static func limit(of resource: __rlimit_resource) -> UInt64? {
        var limit = rlimit()
        guard getrlimit(Int32(resource.rawValue), &limit) == 0, limit.rlim_cur != .max else { return nil }
        return UInt64(limit.rlim_cur)
    }

    static func tuneAllocator() {
        // Makes glibc return the memory of pictures and other large bodies to the system as soon as it is free. By default, glibc keeps such blocks
        // after the first one: a server that had received 10 GB of pictures kept 140 MB.
        mallopt(M_MMAP_THRESHOLD, 1 << 20)
        // Otherwise, glibc returns the memory of each response of some KiB, and asks for it again for the next one. These calls take a tenth of the time of a
        // timeline. The server returns free memory itself after a while.
        mallopt(M_TRIM_THRESHOLD, 1 << 20)
        // glibc merges its fast bins before it allocates 1 KiB or more, as every request does. That costs more than the bins save.
        mallopt(M_MXFAST, 0)
    }

    /// Reduces the address space that glibc reserves: 64 MiB for each thread that allocates, more than a gigabyte in total. If `ulimit -v` limits the
    /// address space, none would be left for tuples.
    static func spareAddresses() {
        if limit(of: RLIMIT_AS) != nil { mallopt(M_ARENA_MAX, 2) }
    }

    // MARK: - Free memory

    /// Returns free memory to the system until the task is cancelled.
    ///
    /// Each thread takes small blocks from its own part of memory, and glibc looks for free pages there only while the part is in use. So after a burst
    /// of large answers, the readers' threads could keep hundreds of MiB for ever.
    static func returnFreeMemory(every pause: Duration = .seconds(60)) async {
        var last = UInt64(0)
        while (try? await Task.sleep(for: pause)) != nil {
            guard let now = field("RssAnon:", of: "/proc/self/status"), isWorthSearching(last, now) else { continue }
            await blocking { _ = malloc_trim(0) }
            last = field("RssAnon:", of: "/proc/self/status") ?? now
        }
    }

    /// Whether the process has much more or less memory than after the last search. The search stops other threads for some milliseconds, and finds
    /// little while nothing changes.
    static func isWorthSearching(_ last: UInt64, _ now: UInt64) -> Bool {
        max(last, now) - min(last, now) > max(64 << 20, last / 4)
    }

    /// - Returns: bytes. The files use KiB.
    private static func field(_ name: String, of file: String) -> UInt64? {
        guard let line = SystemFile.text(file).split(separator: "\n").first(where: { $0.hasPrefix(name) })
        else { return nil }
        return line.split(separator: " ").dropFirst().first.flatMap { UInt64($0) }.map { $0 << 10 }
    }
}

extension ReplicaSettings {
    /// Divides the memory. The program itself gets up to 128 MiB, the tuples get half of the rest, and the log and requests share the other half.
    /// - Parameter room: the memory of this server, in bytes.
    mutating func useMemory(_ room: UInt64) {
        memoryForTuples = max(8 << 20, (room - min(128 << 20, room / 4)) / 2)
        var file = TupleFileSettings()
        file.maximumBytes = Int(clamping: memoryForTuples)
        file.keptBytes = min(file.keptBytes, file.maximumBytes / 4)
        file.stepBytes = min(file.stepBytes, file.maximumBytes / 4)
        tupleFile = file
        let part = Int(clamping: room / 8)
        longestLogBytes = part
        snapshotBytes = min(snapshotBytes, part)
        trailingBytes = min(trailingBytes, part / 2)
        maximumPendingBytes = min(maximumPendingBytes, part)
        // One large request must not fill these tables for everybody.
        maximumPendingReadBytes = min(maximumPendingReadBytes, max(16 << 20, part / 2))
        maximumListenerBytes = min(maximumListenerBytes, max(8 << 20, part / 4))
    }
}

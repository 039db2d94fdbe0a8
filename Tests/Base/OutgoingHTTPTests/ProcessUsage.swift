import CMemory
import Foundation
import Testing
import StarlingThreads
import Waiting

/// The resources that this process holds. A test that compares them needs a process of its own.
struct ProcessUsage {
    let descriptors: Int
    let threads: Int
    /// The threads that `OutgoingHTTP` has started.
    let ownThreads: Int
    /// The bytes that malloc has handed out.
    let bytes: Int

    init() throws {
        descriptors = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd").count
        let names = try FileManager.default.contentsOfDirectory(atPath: "/proc/self/task").compactMap {
            try? String(contentsOfFile: "/proc/self/task/\($0)/comm", encoding: .utf8)
        }
        threads = names.count
        ownThreads = names.count(where: ["outgoing-http\n", "name-lookup\n"].contains)
        let heap = mallinfo2()
        bytes = heap.uordblks + heap.hblkhd
    }

    /// Whether the process holds no more than it did earlier.
    func isBack(to earlier: ProcessUsage) -> Bool {
        // The threads of Swift's tasks come and go, each with a cache of up to 80 KB.
        let (spareBytes, spareThreads) = (96 << 10, ProcessInfo.processInfo.processorCount + 2)
        return descriptors <= earlier.descriptors && ownThreads <= earlier.ownThreads
            && threads <= earlier.threads + spareThreads && bytes <= earlier.bytes + spareBytes
    }

    /// Runs the calling test again in a new process, in which `bytes` is exact. Only that process runs `body`.
    ///
    /// Malloc usually counts the freed blocks that each thread keeps for itself as used. An exit test cannot change that, because glibc reads the
    /// setting when a process starts.
    /// - Parameter test: a filter that selects only the calling test.
    static func inExactProcess(_ test: String, _ body: () async throws -> Void) async throws {
        let (name, value) = ("GLIBC_TUNABLES", "glibc.malloc.tcache_count=0")
        let environment = ProcessInfo.processInfo.environment
        guard environment[name] != value else {
            await stopHarmlessGrowth()
            return try await body()
        }
        let (status, output) = try await blocking {
            let (process, pipe) = (Process(), Pipe())
            process.executableURL = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath()
            process.arguments = ["--testing-library", "swift-testing", "--filter", test]
            process.environment = environment.merging([name: value]) { $1 }
            (process.standardOutput, process.standardError) = (pipe, pipe)
            try process.run()
            let output = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
            process.waitUntilExit()
            return (process.terminationStatus, output)
        }
        #expect(status == 0 && output.contains("Test run with 1 test"), "\(output)")
    }

    private static func stopHarmlessGrowth() async {
        // Swift Testing keeps a backtrace of each thrown error, through these hooks of the runtime.
        for hook in ["_swift_willThrow", "_swift_willThrowTypedImpl"] {
            dlsym(nil, hook)?.storeBytes(of: 0, as: Int.self)
        }
        // Each thread of libdispatch keeps up to 1,024 finished work items. These items fill the caches.
        await blocking {
            let group = DispatchGroup()
            for _ in 0..<4_096 * ProcessInfo.processInfo.processorCount {
                DispatchQueue.global().async(group: group) { _ = sched_yield() }
            }
            group.wait()
        }
    }

    /// Expects that the process soon becomes idle.
    static func expectRest(_ moment: String) async {
        let rests: Void? = try? await eventually("the process rests", within: .seconds(10)) {
            let before = clock()
            // This pause is the period that is measured.
            try await Task.sleep(for: .milliseconds(300))
            // `clock` counts the microseconds of processor time.
            return clock() - before < 10_000
        }
        #expect(rests != nil, "the process spins \(moment)")
    }

    /// Runs `body` while the process may have only this number of descriptors.
    static func withDescriptorLimit(_ count: Int, _ body: () async throws -> Void) async throws {
        let resource = CInt(RLIMIT_NOFILE.rawValue)
        var usual = rlimit()
        try #require(getrlimit(resource, &usual) == 0)
        var low = rlimit(rlim_cur: rlim_t(count), rlim_max: usual.rlim_max)
        try #require(setrlimit(resource, &low) == 0)
        defer { setrlimit(resource, &usual) }
        try await body()
    }

    /// Runs `body` while the process cannot open another descriptor.
    static func withoutFreeDescriptors(_ body: () async throws -> Void) async throws {
        try await withDescriptorLimit(256) {
            let taken = Array(AnyIterator { [open("/dev/null", O_RDONLY)].first { $0 >= 0 } })
            defer { for descriptor in taken { close(descriptor) } }
            try await body()
        }
    }
}

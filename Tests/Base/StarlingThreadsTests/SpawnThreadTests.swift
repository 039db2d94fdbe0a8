import Glibc
import StarlingThreads
import Testing

@Suite("New threads")
struct SpawnThreadTests {
    private typealias GetName = @convention(c) @Sendable (pthread_t, UnsafeMutablePointer<UInt8>, Int) -> Int32

    /// A creator that names or detaches its thread afterwards races with the end of that thread, and can crash.
    @Test("are detached and named before their body runs")
    func readyAtOnce() async throws {
        let getName = unsafeBitCast(try #require(dlsym(nil, "pthread_getname_np")), to: GetName.self)
        for _ in 0..<2_000 {
            let (reports, report) = AsyncStream.makeStream(of: (isDetached: Bool, name: String).self)
            try spawnThread(named: "a-name-that-is-too-long") {
                // A joinable thread gets `EDEADLK` instead.
                let isDetached = pthread_join(pthread_self(), nil) == EINVAL
                var name = [UInt8](repeating: 0, count: 16)
                _ = getName(pthread_self(), &name, name.count)
                report.yield((isDetached, String(decoding: name.prefix { $0 != 0 }, as: UTF8.self)))
            }
            let seen = try #require(await reports.first { _ in true })
            try #require(seen.isDetached)
            try #require(seen.name == "a-name-that-is-")
        }
    }
}

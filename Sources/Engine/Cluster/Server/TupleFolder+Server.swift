import Glibc
import Raft
import Replica
import Storage
import Synchronization
import TupleFiles
import WriteAheadLog

extension TupleFolder {
    /// In memory, tuples count for about this many times their bytes in a snapshot.
    private static let costOfSnapshots: UInt64 = 3

    /// - Parameter onFailure: must end the process.
    convenience init(
        for configuration: ServerConfiguration, log: @escaping @Sendable (String) -> Void,
        onFailure: @escaping @Sendable (String) -> Void
    ) {
        var settings = Settings()
        if let file = configuration.settings.tupleFile {
            settings.spilledAbove = UInt64(file.maximumBytes) / Self.costOfSnapshots
        }
        settings.freeBytesKept = 2 * configuration.log.freeBytesKept
        let toldAt = Mutex<MonotonicTime?>(nil)
        self.init(configuration.dataDirectory, files: OwnerOnlyFileSystem(), settings: settings) { file in
            toldAt.withLock { toldAt in
                if let toldAt, MonotonicTime.current.since(toldAt) < 10_000_000_000 { return }
                toldAt = .current
                log("checking all of \(file), because it has failed before")
            }
        } onFailure: { reason in
            onFailure(reason)
            // The read that failed would look as if the tuples did not exist, so it must never return.
            while true { pause() }
        }
    }
}

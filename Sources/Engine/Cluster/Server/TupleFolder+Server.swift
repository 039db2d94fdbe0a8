import Glibc
import Replica
import Storage
import TupleFiles
import WriteAheadLog

extension TupleFolder {
    /// In memory, tuples count for about this many times their bytes in a snapshot.
    private static let costOfSnapshots: UInt64 = 3

    /// - Parameter onFailure: must end the process.
    convenience init(for configuration: ServerConfiguration, onFailure: @escaping @Sendable (String) -> Void) {
        var settings = Settings()
        if let file = configuration.settings.tupleFile {
            settings.spilledAbove = UInt64(file.maximumBytes) / Self.costOfSnapshots
        }
        settings.freeBytesKept = 2 * configuration.log.freeBytesKept
        self.init(configuration.dataDirectory, files: OwnerOnlyFileSystem(), settings: settings) { reason in
            onFailure(reason)
            // The read that failed would look as if the tuples did not exist, so it must never return.
            while true { pause() }
        }
    }
}

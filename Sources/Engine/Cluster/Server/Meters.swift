import Blobs
import Glibc
import Replica
import Synchronization
import WriteAheadLog
import ZeroMQ

/// Measurements by threads other than the replica thread.
final class Meters: Sendable {
    struct Readings: Sendable {
        var sync = Histogram()
        var writes: UInt64 = 0
        var isDiskFull = false
        var snapshotSave = Histogram()
        var snapshotBytes: UInt64 = 0
        var snapshotFailures: UInt64 = 0
        var blobs = BlobExchange.Figures()
        /// The lists of all references that `blobs` does not reflect yet.
        var unreadReferenceLists = 0
        /// The bytes of blobs when the server started, and the growth since then.
        var blobBytes: (atStart: Int64, growth: Int64) = (0, 0)
    }

    private let readings = Mutex(Readings())

    var current: Readings { readings.withLock { $0 } }

    func synced(nanoseconds: UInt64, writes: Int) {
        readings.withLock {
            $0.sync.record(nanoseconds: nanoseconds)
            $0.writes += UInt64(writes)
        }
    }

    func setDiskFull(_ isFull: Bool) {
        readings.withLock { $0.isDiskFull = isFull }
    }

    func savedSnapshot(nanoseconds: UInt64, bytes: UInt64) {
        readings.withLock {
            $0.snapshotSave.record(nanoseconds: nanoseconds)
            $0.snapshotBytes = bytes
        }
    }

    func snapshotFailed() {
        readings.withLock { $0.snapshotFailures += 1 }
    }

    func expectReferenceList() {
        readings.withLock { $0.unreadReferenceLists += 1 }
    }

    /// - Parameter referenceLists: how many lists of all references were read since the last call.
    func setBlobs(_ figures: BlobExchange.Figures, growth: Int64, referenceLists: Int) {
        readings.withLock {
            $0.unreadReferenceLists -= referenceLists
            $0.blobs = figures
            $0.blobBytes.growth = growth
        }
    }

    /// Adds up the sizes of files on its own thread, because each of them may need an access to the disk.
    func measureBlobs<Files: FileSystem>(_ blobs: [BlobID], in directory: BlobDirectory<Files>) {
        guard !blobs.isEmpty else { return }
        try? startThread(named: "blob sizes") {
            setpriority(Int32(PRIO_PROCESS.rawValue), 0, SnapshotPace.niceness)
            var sum: UInt64 = 0
            for blob in blobs { sum += (try? directory.open(blob)?.size()) ?? 0 }
            self.readings.withLock { $0.blobBytes.atStart = Int64(clamping: sum) }
        }
    }
}

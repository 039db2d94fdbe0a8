import FileSystems
import Synchronization

/// The third file of a database, which says what the other two must contain: a `SyncedState`, and then `PageSums`.
///
/// The sums become durable after their pages, and before the log gives up its copies of those pages. So after a crash, a page can differ from its
/// sum only while SQLite reads it from the log. Only the connection that writes may change this file.
final class SyncedFile: Sendable {
    /// The contents for a new database.
    static let first = SyncedState(pages: 1, frames: 0, epoch: 1, nextLog: 1, isCleared: true)

    /// The state that the file had when it was opened.
    let found: SyncedState
    /// Whether only release 0.3.0 had written the file then.
    let predatesLogNumbers: Bool

    private let file: any OpenFile
    private let current: Mutex<(state: SyncedState, sums: PageSums)>

    init(_ path: String, in files: any FileSystem) throws(StorageError) {
        let file = try reading { () throws(FileSystemError) in try files.open(path, .update) }
        let bytes = try reading { () throws(FileSystemError) in try file.readAll() }
        guard var state = SyncedState(bytes) else {
            throw StorageError(path, page: 1, .damage(PagedFile.wrongChecksum))
        }
        self.file = file
        found = state
        predatesLogNumbers = bytes.count == SyncedState.sharedBytes
        let sums = PageSums(file: bytes, epoch: state.epoch)
        state.epoch = sums.epoch
        current = Mutex((state, sums))
    }

    var state: SyncedState { current.withLock { $0.state } }

    func sum(of page: Int) -> UInt32? { current.withLock { $0.sums[page] } }

    func pageWasWritten(_ page: Int, sum: UInt32) {
        current.withLock { current in
            if current.sums[page] != sum, !current.state.witnesses.contains(UInt32(page)) {
                if current.state.witnesses.count == SyncedState.witnessCount { current.state.witnesses.removeFirst() }
                current.state.witnesses.append(UInt32(page))
            }
            current.sums.set(sum, of: page)
        }
    }

    func databaseWasSynced(pages: UInt32) { current.withLock { $0.state.pages = pages } }

    /// Durably records how many frames of the log must survive a crash. With 0, the database has them all, and the next log may begin.
    func promise(frames: UInt32, ofLog number: UInt32) throws(StorageError) {
        guard frames != state.frames else { return }
        try store { state in
            (state.lastLog, state.lastFrames) = (number, max(frames, state.frames))
            state.frames = frames
            if frames == 0 { state.nextLog = max(state.nextLog, number) + 1 }
        }
    }

    /// - Precondition: the log is empty.
    func markCleared() throws(StorageError) { try store { $0.isCleared = true } }

    private func store(_ change: (inout SyncedState) -> Void) throws(StorageError) {
        var new = state
        change(&new)
        let sectors = current.withLock { $0.sums.takeChanges() }
        try accessing(page: 1) { () throws(FileSystemError) in
            for sector in sectors { try file.write(sector.bytes, at: sector.offset) }
            try file.write(new.encoded, at: 0)
            try file.syncData()
        }
        current.withLock { [new] in $0.state = new }
    }
}

import StarlingCollections
import Raft

/// Blobs that tuples refer to and that are not here, in the order in which they are fetched.
struct MissingBlobs: Sendable {
    /// Anybody may write a tuple that refers to a blob that never existed. So blobs that no server had are tried no more often than this.
    private static let pauseMilliseconds: UInt64 = 100

    private var ids: Set<BlobID> = []
    /// The missing blobs that no other server has, by their answers.
    private var nowhere: Set<BlobID> = []
    /// The blobs that this server must get before it has its share: those that it lacked when it learned all references, and those that came before
    /// it had them. Later blobs do not count, because each upload reaches one server a moment after the others.
    private var owed: Set<BlobID> = []
    /// Blobs that would be owed, but that only servers which are down may have.
    private var outOfReach: Set<BlobID> = []
    /// Blobs to fetch next. Some of them may not be missing any more.
    private var next: Deque<BlobID> = []
    /// Blobs that no server had, in the order of the times when they are tried again.
    private var later: Deque<(id: BlobID, time: MonotonicTime)> = []
    private var laterNotBefore = MonotonicTime.zero
    private var notBefore = MonotonicTime.zero
    /// The blobs in `next` and `later`. Each is there only once, however often somebody asks for it.
    private var queued: Set<BlobID> = []

    var count: Int { ids.count }
    /// The number of blobs that another server may have.
    var comingCount: Int { ids.count - nowhere.count }
    var lostCount: Int { nowhere.count }
    var owedCount: Int { owed.count }
    /// When there may be a blob to fetch; nil if none is missing.
    var nextTime: MonotonicTime? {
        guard !ids.isEmpty else { return nil }
        guard next.isEmpty else { return notBefore }
        return later.first.map { max($0.time, laterNotBefore, notBefore) }
    }
    /// The length of both queues.
    var queuedCount: Int { next.count + later.count }

    func contains(_ id: BlobID) -> Bool { ids.contains(id) }

    /// - Parameter isOwed: whether this server is still looking for the blobs that it lacked when it learned all references.
    mutating func add(_ id: BlobID, isOwed: Bool) {
        guard ids.insert(id).inserted else { return }
        if isOwed || !owed.isEmpty { owed.insert(id) }
        if queued.insert(id).inserted { next.append(id) }
    }

    mutating func remove(_ id: BlobID) {
        ids.remove(id)
        nowhere.remove(id)
        owed.remove(id)
        outOfReach.remove(id)
    }

    /// Why a fetch has ended without the blob.
    enum Obstacle {
        /// No other server has the blob.
        case nowhere
        /// Each other server lacks the blob, or is down.
        case outOfReach
        /// A server that may have the blob did not send it in time.
        case timeout
        case ownDisk
    }

    mutating func postpone(_ id: BlobID, until time: MonotonicTime, because obstacle: Obstacle) {
        guard ids.contains(id) else { return }
        nowhere.remove(id)
        switch obstacle {
        case .nowhere:
            nowhere.insert(id)
            owed.remove(id)
            outOfReach.remove(id)
        case .outOfReach: if owed.remove(id) != nil { outOfReach.insert(id) }
        case .timeout, .ownDisk: break
        }
        guard queued.insert(id).inserted else { return }
        // The server is not ready without this blob, so it does not wait.
        if obstacle == .timeout, owed.contains(id) { next.append(id) } else { later.append((id, time)) }
    }

    /// Owes and fetches the blobs again that were out of reach, because a server is back.
    mutating func serverReturned() {
        guard !outOfReach.isEmpty else { return }
        next += later.map(\.id).filter(outOfReach.contains)
        later.removeAll { [outOfReach] in outOfReach.contains($0.id) }
        owed.formUnion(outOfReach)
        outOfReach = []
    }

    /// Fetches nothing until the given time.
    mutating func pause(until time: MonotonicTime) { notBefore = time }

    /// Removes and returns the blob to fetch now.
    mutating func takeNext(at now: MonotonicTime) -> BlobID? {
        guard now >= notBefore else { return nil }
        while let id = next.popFirst() {
            queued.remove(id)
            if ids.contains(id) { return id }
        }
        guard now >= laterNotBefore else { return nil }
        while let first = later.first, first.time <= now {
            later.removeFirst()
            queued.remove(first.id)
            guard ids.contains(first.id) else { continue }
            laterNotBefore = now.advanced(byMilliseconds: Self.pauseMilliseconds)
            return first.id
        }
        return nil
    }
}

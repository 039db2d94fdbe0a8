import DequeModule
import Raft

/// Blobs that tuples refer to and that are not here, in the order in which they are fetched.
struct MissingBlobs: Sendable {
    /// Anybody may write a tuple that refers to a blob that never existed. So blobs that no server had are tried no more often than this.
    private static let pauseMilliseconds: UInt64 = 100

    private var ids: Set<BlobID> = []
    /// The missing blobs that no other server has, by their answers.
    private var nowhere: Set<BlobID> = []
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
    /// When there may be a blob to fetch; nil if none is missing.
    var nextTime: MonotonicTime? {
        guard !ids.isEmpty else { return nil }
        guard next.isEmpty else { return notBefore }
        return later.first.map { max($0.time, laterNotBefore, notBefore) }
    }
    /// The length of both queues.
    var queuedCount: Int { next.count + later.count }

    /// - Parameter ids: the blobs in the order in which to fetch them.
    init(_ ids: [BlobID] = []) {
        self.ids = Set(ids)
        (next, queued) = (Deque(ids), self.ids)
    }

    mutating func add(_ id: BlobID) {
        if ids.insert(id).inserted, queued.insert(id).inserted { next.append(id) }
    }

    mutating func remove(_ id: BlobID) {
        ids.remove(id)
        nowhere.remove(id)
    }

    mutating func postpone(_ id: BlobID, until time: MonotonicTime, isNowhere: Bool = false) {
        guard ids.contains(id) else { return }
        if isNowhere { nowhere.insert(id) } else { nowhere.remove(id) }
        if queued.insert(id).inserted { later.append((id, time)) }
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

import StarlingCollections

/// The leader's knowledge about one other member.
///
/// `match` is what the member certainly has, and `next` is what the leader sends next. A member begins in `probe`, where each rejection moves
/// `next` back. Once the member accepts a request, the logs agree, and it enters `replicate`: `next` then runs ahead, and `inflight` records
/// the unanswered requests, so that their number and bytes can be limited. A valid rejection leads back to `probe`. If the member needs
/// compacted entries, it stays in `snapshot` during the transfer. The other fields record when the member last answered, which reads, leases
/// and the check for a quorum use.
struct Progress: Sendable {
    enum State: Sendable {
        /// The leader does not know where the logs agree, and sends one request with entries at a time.
        case probe
        /// The logs agree, so the leader sends requests without waiting for answers (dissertation 10.2.1).
        case replicate
        /// The member needs entries that are compacted away, so a snapshot is on its way.
        case snapshot
    }

    private struct Inflight {
        var last: LogIndex
        var bytes: Int
        var sentAt: MonotonicTime
    }

    /// The bytes of entries in flight that do not noticeably delay later messages. A request in `probe` contains no more.
    static let promptBytes = 64 << 10
    /// The nanoseconds after which the leader checks whether entries were lost, if no others follow them.
    static let lossTimeout: UInt64 = 250_000_000
    /// The longest pause between two requests that `savesRequests` causes, in nanoseconds.
    private static let longestPause: UInt64 = 250_000_000

    let id: NodeID
    private(set) var state = State.probe
    /// The index up to which the member's log is durable and agrees with the leader's.
    private(set) var match = LogIndex.zero
    /// When `match` last rose.
    private(set) var matchedAt = MonotonicTime.zero
    /// The next index to send. In `replicate` it runs ahead of the answers.
    private(set) var next: LogIndex
    private var inflight: Deque<Inflight> = []
    private(set) var inflightBytes = 0
    /// In `probe`, whether the one request with entries is in flight. Heartbeats detect its loss.
    private(set) var probeIsOut = false
    /// In `snapshot`, the index of the snapshot, and the time before which its acknowledgement should arrive. Nil until the stream has ended
    /// successfully.
    private(set) var awaitedSnapshot: (index: LogIndex, until: MonotonicTime)?

    /// When the last message of this term arrived from the member. At first, the time of the leader's election. It lies ahead if the member need not
    /// answer before then.
    var contact: MonotonicTime
    var wasHeard = false
    /// The latest round of leadership confirmation that the member has answered.
    var readRound: UInt64 = 0
    /// The highest commit index that the member has been told.
    var commitTold = LogIndex.zero
    /// When the leader last sent a message that cannot overtake earlier ones.
    var orderedAt = MonotonicTime.zero
    /// Limits how much the member may receive now, if it is far behind.
    var pace = CatchUpPace()
    /// Whether to send an append request even without entries.
    var pushIsDue = false
    /// The highest feature level that the member supports; 0 until it has been heard.
    var featureLevel: UInt32 = 0
    /// Not nil only for a learner that will be promoted.
    var catchUp: CatchUp?
    /// The latest `sentAt` that the member has answered in this term. It heard this leader at that time or later.
    private(set) var answeredSentAt: UInt64 = 0
    /// The latest `sentAt` of an accepted request. A rejection of an older request is outdated.
    private(set) var acceptedSentAt: UInt64 = 0
    /// When the leader last went back. It has sent all entries anew since then, so only the rejection of a later request counts.
    private var retreatedAt: MonotonicTime?
    /// How often the leader has gone back since the logs last agreed.
    private var retreats = 0

    init(id: NodeID, next: LogIndex, now: MonotonicTime) {
        self.id = id
        self.next = next
        contact = now
    }

    var inflightRequests: Int { inflight.count }

    func mayTakeEntries(_ settings: Settings) -> Bool {
        switch state {
        case .probe: !probeIsOut
        case .replicate:
            inflight.count < settings.maximumInflightRequests && inflightBytes < settings.maximumInflightBytes
        case .snapshot: false
        }
    }

    /// Whether to check that the logs agree before these bytes of entries are sent. Heartbeats would have to wait for a large batch, which may be
    /// useless. And logs that differ in many terms need a probe for each, so only the first one after a rejection repeats the entries.
    func mustAskFirst(bytes: Int) -> Bool {
        state == .probe && (bytes > Progress.promptBytes || retreats > 1)
    }

    /// Whether to collect entries for a moment, because half of the allowed requests are in flight to a member that commits do not wait for.
    ///
    /// A request stays in flight until the member's disk has it. With a slow disk, small requests would soon use up the limit. The member would then
    /// get nothing for a whole sync, and could not answer its clients.
    func savesRequests(_ settings: Settings, commit: LogIndex, at now: MonotonicTime) -> Bool {
        guard 2 * inflight.count >= settings.maximumInflightRequests, let oldest = inflight.first,
            let newest = inflight.last, oldest.last <= commit
        else { return false }
        return now.since(newest.sentAt) < min(now.since(oldest.sentAt) / 2, Self.longestPause)
    }

    /// Whether the entries on their way take so long that a heartbeat after them would arrive too late.
    func isBackedUp(at now: MonotonicTime, roundTrip: UInt64) -> Bool {
        guard inflightBytes > Progress.promptBytes, let oldest = inflight.first else { return false }
        return now.since(oldest.sentAt) >= 2 * roundTrip + 20_000_000
    }

    mutating func noteSent(through last: LogIndex, bytes: Int, at now: MonotonicTime) {
        switch state {
        case .probe: probeIsOut = true
        case .replicate:
            next = last.next
            inflight.append(Inflight(last: last, bytes: bytes, sentAt: now))
            inflightBytes += bytes
        case .snapshot: break
        }
    }

    mutating func noteContact(now: MonotonicTime, sentAt: UInt64) {
        contact = now
        wasHeard = true
        if sentAt <= now.nanoseconds { answeredSentAt = max(answeredSentAt, sentAt) }
    }

    /// Notes that the member has everything up to `index`, durably.
    /// - Parameter base: the index after which the leader's log begins.
    mutating func accept(_ index: LogIndex, sentAt: UInt64, base: LogIndex, now: MonotonicTime = .zero) {
        acceptedSentAt = max(acceptedSentAt, sentAt)
        if index > match {
            match = index
            matchedAt = now
        }
        while let request = inflight.first, request.last <= match {
            inflightBytes -= request.bytes
            inflight.removeFirst()
        }
        switch state {
        case .replicate:
            next = max(next, match.next)
        case .probe, .snapshot:
            // This answers an older request, or a heartbeat that overtook the probe. Entries may still be on their way, so do not send them again yet.
            if state == .probe, next.previous >= base, index < next.previous { return }
            guard match < base else { return enter(.replicate, next: match.next) }
            // The member has installed the snapshot, but the log was compacted meanwhile. It needs the next snapshot, and its clients wait.
            if let awaitedSnapshot, match >= awaitedSnapshot.index { return enter(.probe, next: match.next) }
            next = max(next, match.next)
            probeIsOut = false
        }
    }

    /// Whether a rejection is still valid. Rejections may arrive late, twice and out of order.
    func believesRejection(of previous: LogIndex, sentAt: UInt64) -> Bool {
        switch state {
        case .probe: previous == next.previous
        case .replicate:
            previous >= match && sentAt >= acceptedSentAt && retreatedAt.map { sentAt > $0.nanoseconds } != false
        case .snapshot: false
        }
    }

    /// Tries again from `index`. If the member had acknowledged more than that, it has lost a part of its log, and only the rest counts.
    mutating func retreat(to index: LogIndex, now: MonotonicTime) {
        retreatedAt = now
        retreats += 1
        match = min(match, index.previous)
        enter(.probe, next: index)
        pushIsDue = true
    }

    mutating func beginSnapshot() {
        enter(.snapshot, next: match.next)
    }

    mutating func snapshotArrived(_ index: LogIndex, awaitUntil time: MonotonicTime) {
        awaitedSnapshot = (index, time)
        pushIsDue = true
    }

    /// Returns to `probe` without sending entries. The next answer to a heartbeat shows what the member has, and whether it needs a snapshot.
    mutating func loseTrack() {
        enter(.probe, next: match.next)
        probeIsOut = true
    }

    private mutating func enter(_ state: State, next: LogIndex) {
        self.state = state
        self.next = next
        if state != .probe { retreats = 0 }
        probeIsOut = false
        awaitedSnapshot = nil
        inflight.removeAll(keepingCapacity: true)
        inflightBytes = 0
    }
}

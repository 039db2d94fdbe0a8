import StarlingCollections

/// The writes that storage has not completed yet, and the messages that wait for them.
///
/// Durability is tracked by write, not by index and term. After a truncation an index may be reused, and the completion of the older write must not
/// count for the newer entry (scenario 7, ABA).
struct DurableQueue: Sendable {
    private struct Write {
        var sequence: WriteSequence
        /// The index up to which the log is durable once this write is done. Ascends along the queue. Truncation lowers it.
        var through: LogIndex
        var since: MonotonicTime
        /// The payload bytes of its entries.
        var bytes = 0
    }

    private struct DelayedMessage {
        var until: WriteSequence
        var message: Message
    }

    private var writes: Deque<Write> = []
    private var delayed: [DelayedMessage] = []
    /// The last write that was issued, and the last that is done.
    private(set) var issued = WriteSequence.zero
    private(set) var stored = WriteSequence.zero
    /// The index up to which the log is on this disk.
    private(set) var durable: LogIndex

    init(durable: LogIndex) {
        self.durable = durable
    }

    /// Opens the next write.
    mutating func issue(through last: LogIndex, now: MonotonicTime) {
        issued = issued.next
        writes.append(Write(sequence: issued, through: last, since: now))
    }

    /// Extends the open write, which has not been passed to storage yet, up to this index.
    mutating func extend(through last: LogIndex, bytes: Int = 0) {
        guard !writes.isEmpty else { return }
        writes[writes.count - 1].through = last
        writes[writes.count - 1].bytes += bytes
    }

    /// Notes that the log is truncated. Entries that older writes stored at `from` or later no longer count.
    mutating func truncate(from: LogIndex) {
        durable = min(durable, from.previous)
        for i in writes.indices where writes[i].through >= from { writes[i].through = from.previous }
    }

    /// The write that makes the log durable up to `index`; nil if it already is.
    func write(making index: LogIndex) -> WriteSequence? {
        guard index > durable else { return nil }
        return writes.first { $0.through >= index }?.sequence ?? issued
    }

    /// - Returns: false if no further write is done.
    mutating func complete(through sequence: WriteSequence) -> Bool {
        guard sequence > stored, sequence <= issued else { return false }
        stored = sequence
        while let write = writes.first, write.sequence <= sequence {
            durable = max(durable, write.through)
            writes.removeFirst()
        }
        return true
    }

    /// The age of the oldest write that is not done, in nanoseconds.
    func oldestAge(at now: MonotonicTime) -> UInt64 {
        writes.first.map { now.since($0.since) } ?? 0
    }

    /// The age of the write that makes `index` durable, in nanoseconds.
    func age(ofWriteMaking index: LogIndex, at now: MonotonicTime) -> UInt64 {
        writes.first { $0.through >= index }.map { now.since($0.since) } ?? 0
    }

    func bytes(through sequence: WriteSequence) -> Int {
        writes.lazy.prefix { $0.sequence <= sequence }.reduce(0) { $0 + $1.bytes }
    }

    /// The bytes of the oldest write, and of all others that were issued by this time.
    func bytes(issuedBy time: MonotonicTime) -> Int {
        guard let oldest = writes.first else { return 0 }
        return writes.lazy.prefix { $0.since <= max(time, oldest.since) }.reduce(0) { $0 + $1.bytes }
    }

    /// Delays a message until `sequence` is done. If several messages of one kind to the same peer wait for the same write, only the last is kept.
    /// This bounds the number of delayed messages.
    mutating func delay(_ message: Message, until sequence: WriteSequence) {
        if let i = delayed.lastIndex(where: { $0.until == sequence && $0.message.supersededBy(message) }) {
            delayed[i].message = message
        } else {
            delayed.append(DelayedMessage(until: sequence, message: message))
        }
    }

    mutating func release(into messages: inout [Message]) {
        guard !delayed.isEmpty else { return }
        for item in delayed where item.until <= stored { messages.append(item.message) }
        delayed.removeAll { $0.until <= stored }
    }

    /// Drops the delayed messages, because promises of an older term are void.
    mutating func dropDelayed() {
        delayed.removeAll(keepingCapacity: true)
    }

    mutating func dropDelayedVoteRequests() {
        delayed.removeAll {
            if case .voteRequest = $0.message.body { true } else { false }
        }
    }

    var delayedMessages: [Message] { delayed.map(\.message) }
}

extension Message {
    /// Whether a later message of the same kind makes this one superfluous.
    fileprivate func supersededBy(_ later: Message) -> Bool {
        guard to == later.to, term == later.term else { return false }
        switch (body, later.body) {
        case (.appendResponse(let old), .appendResponse(let new)):
            guard new.readRound >= old.readRound else { return false }
            switch (old.result, new.result) {
            case (.accepted(let a), .accepted(let b)): return a <= b
            case (.alive, .alive), (.rejected, .rejected): return true
            default: return false
            }
        case (.voteResponse, .voteResponse), (.preVoteResponse, .preVoteResponse), (.voteRequest, .voteRequest),
            (.preVoteRequest, .preVoteRequest), (.readIndexRequest, .readIndexRequest):
            return true
        case (.readIndexResponse(let old, _), .readIndexResponse(let new, _)): return old == new
        default:
            return false
        }
    }
}

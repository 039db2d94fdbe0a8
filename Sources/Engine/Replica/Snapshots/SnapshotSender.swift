import Raft

/// Sends snapshot files to servers that are too far behind the log. Each gets some pieces at a time, and all streams share one budget of bytes per
/// second. After an interruption, a stream continues from what the receiver has stored.
struct SnapshotSender: Sendable {
    struct Outgoing: Sendable {
        var index: LogIndex
        var term: Term
        /// The offset up to which the receiver has the file.
        var acknowledged: UInt64 = 0
        /// The offset of the next piece. The bytes from `acknowledged` to here are in flight.
        var next: UInt64 = 0
        /// The length of the file; nil until a piece has been read.
        var total: UInt64?
        /// The number of pieces that may be in flight: one until the receiver has reported what it has.
        var window = 1
        /// The bytes of a piece, within the limits of the pace. Each piece should arrive long before it would be sent again.
        var pieceBytes = 32 << 10
        /// When the receiver last made progress, or last could not because of this server.
        var progressAt: MonotonicTime
        /// When sending was last restarted from what the receiver had.
        var begunAgainAt: MonotonicTime
        /// The offset in the receiver's last answer, if it was lower than before. Either the receiver has restarted, or the answer is outdated.
        var fallsBackTo: UInt64?
        /// Whether the receiver has lost or discarded everything. Then the file is checked before the receiver gets more.
        var isDoubtful = false
        /// The number of successive answers without progress. They show that an earlier piece was lost.
        var repeats = 0
        /// The end of the data that had been sent before sending was last restarted.
        var sentBefore: UInt64 = 0
        /// Up to this offset, answers without progress are caused by needless copies, and show no loss.
        var doubledUpTo: UInt64?

        static let smallestPiece = 4 << 10

        var hasInFlight: Bool { next > acknowledged }

        /// Adapts the size of pieces to the time between the last two.
        mutating func adaptPieces(to nanoseconds: UInt64) {
            if nanoseconds < 100_000_000 { pieceBytes = min(2 * pieceBytes, 1 << 20) }
            if nanoseconds > 500_000_000 { pieceBytes = max(pieceBytes / 2, Self.smallestPiece) }
        }

        mutating func beginAgain(at now: MonotonicTime) {
            sentBefore = max(sentBefore, next)
            if let less = fallsBackTo {
                acknowledged = less
                sentBefore = 0
                doubledUpTo = nil
            }
            // If only the receiver's final answer is missing, send the last byte again.
            next = min(acknowledged, (total ?? 1) - 1)
            window = 1
            fallsBackTo = nil
            begunAgainAt = now
        }
    }

    struct Pace {
        var pieceBytes: Int
        var bytesPerSecond: UInt64
        var window: Int
        var answerTimeoutMilliseconds: UInt64
    }

    private(set) var outgoing: [NodeID: Outgoing] = [:]
    /// The snapshots of interrupted streams. A stream can continue if the file still exists.
    private(set) var unfinished: [NodeID: SnapshotPosition] = [:]
    /// The rest of the shared budget. Below 0 after a piece that exceeded it.
    private var balance = 0.0
    private var refilledAt = MonotonicTime.zero
    private var servedLast = NodeID(0)

    /// - Returns: false if a stream to this peer is in flight.
    mutating func begin(to peer: NodeID, _ position: SnapshotPosition, now: MonotonicTime) -> Bool {
        guard outgoing[peer] == nil else { return false }
        outgoing[peer] = Outgoing(index: position.index, term: position.term, progressAt: now, begunAgainAt: now)
        // Pieces of an interrupted stream may still occupy the link.
        if unfinished[peer] != nil { outgoing[peer]?.pieceBytes = Outgoing.smallestPiece }
        unfinished[peer] = nil
        return true
    }

    /// Notes that the shell has read a piece, which may be shorter than requested.
    mutating func pieceRead(_ peer: NodeID, askedBytes: Int, bytes: Int, total: UInt64) {
        balance += Double(askedBytes - bytes)
        outgoing[peer]?.total = total
        if let next = outgoing[peer]?.next, next > total { outgoing[peer]?.next = total }
    }

    /// - Returns: the index of the snapshot if the receiver now has all of it.
    mutating func progressed(
        _ peer: NodeID, index: LogIndex, nextOffset: UInt64, complete: Bool, window: Int, now: MonotonicTime
    ) -> LogIndex? {
        guard var stream = outgoing[peer], stream.index == index else { return nil }
        defer { if outgoing[peer] != nil { outgoing[peer] = stream } }
        if complete {
            outgoing[peer] = nil
            return index
        }
        // Ignore an offset beyond the end of the file.
        guard nextOffset <= stream.total ?? 0 else { return nil }
        if nextOffset == 0 { stream.isDoubtful = true }
        if nextOffset > stream.acknowledged {
            stream.adaptPieces(to: now.since(stream.progressAt))
            stream.acknowledged = nextOffset
            if nextOffset > stream.next {
                // An earlier piece has arrived, so the restart was needless, and the pieces after it will arrive too (as in RFC 5682).
                stream.next = max(stream.sentBefore, nextOffset)
                stream.doubledUpTo = stream.next
            }
            stream.window = window
            stream.progressAt = now
            stream.begunAgainAt = now
            stream.fallsBackTo = nil
            stream.repeats = 0
        } else if nextOffset < stream.acknowledged {
            // Fall back only after some time. This may be an outdated answer. If the network duplicates messages, falling back at once would send
            // everything after it twice.
            stream.fallsBackTo = nextOffset
        } else {
            stream.repeats += 1
            let showsLoss = stream.doubledUpTo.map { stream.acknowledged > $0 } ?? true
            if stream.repeats == 2, stream.hasInFlight, showsLoss { stream.beginAgain(at: now) }
        }
        return nil
    }

    /// Notes that the receiver has discarded what it was sent.
    /// - Returns: false if this snapshot is not being sent to the peer.
    mutating func doubt(_ peer: NodeID, _ index: LogIndex) -> Bool {
        guard outgoing[peer]?.index == index else { return false }
        outgoing[peer]?.isDoubtful = true
        return true
    }

    /// Ends a stream that is not complete.
    mutating func end(_ peer: NodeID, canGoOn: Bool) {
        guard let stream = outgoing.removeValue(forKey: peer), canGoOn else { return }
        unfinished[peer] = SnapshotPosition(index: stream.index, term: stream.term)
    }

    mutating func endAll() -> [NodeID] {
        let peers = outgoing.keys.sorted()
        for peer in peers { end(peer, canGoOn: true) }
        return peers
    }

    /// Ends all streams of a snapshot that can no longer be sent.
    mutating func endAll(of index: LogIndex) -> [NodeID] {
        let peers = outgoing.keys.sorted().filter { outgoing[$0]?.index == index }
        for peer in peers { end(peer, canGoOn: false) }
        unfinished = unfinished.filter { $0.value.index != index }
        return peers
    }

    mutating func keep(_ peers: [NodeID]) {
        unfinished = unfinished.filter { peers.contains($0.key) }
    }

    /// The pieces to read now, and the peers that made no progress for so long that they are given up for now.
    mutating func pump(_ now: MonotonicTime, _ pace: Pace) -> (
        reads: [ReplicaEffects.SnapshotRead], givenUp: [NodeID]
    ) {
        refill(now, pace)
        guard !outgoing.isEmpty else { return ([], []) }
        var givenUp: [NodeID] = []
        let peers = outgoing.keys.sorted()
        for peer in peers where review(peer, now, pace) {
            end(peer, canGoOn: true)
            givenUp.append(peer)
        }
        return (takeTurns(peers, pace), givenUp)
    }

    private mutating func refill(_ now: MonotonicTime, _ pace: Pace) {
        let elapsed = min(now.since(refilledAt), 1_000_000_000)
        guard elapsed > 0 else { return }
        refilledAt = now
        // Passes are not regular, so save up to a twentieth of a second.
        let maximum = max(Double(pace.pieceBytes), Double(pace.bytesPerSecond) / 20)
        balance = min(maximum, balance + Double(pace.bytesPerSecond) * Double(elapsed) / 1_000_000_000)
    }

    /// - Returns: whether to give up the stream.
    private mutating func review(_ peer: NodeID, _ now: MonotonicTime, _ pace: Pace) -> Bool {
        guard var stream = outgoing[peer] else { return false }
        if !stream.hasInFlight {
            // The stream waits for the budget, not for the receiver.
            if balance <= 0 {
                stream.progressAt = now
                stream.begunAgainAt = now
            }
        }
        let timeout = pace.answerTimeoutMilliseconds * 1_000_000
        if now.since(stream.begunAgainAt) > timeout / 5 {
            // The pieces may only be slow. A small copy adds little to the link, and its answer shows what the receiver has.
            stream.pieceBytes = Outgoing.smallestPiece
            stream.doubledUpTo = nil
            stream.beginAgain(at: now)
        }
        outgoing[peer] = stream
        return now.since(stream.progressAt) > timeout
    }

    /// Reads one piece for each peer in turn, as long as the budget lasts.
    private mutating func takeTurns(_ peers: [NodeID], _ pace: Pace) -> [ReplicaEffects.SnapshotRead] {
        var reads: [ReplicaEffects.SnapshotRead] = []
        let order = peers.filter { $0 > servedLast } + peers.filter { $0 <= servedLast }
        var isOver = false
        while !isOver {
            isOver = true
            for peer in order where balance > 0 {
                guard var stream = outgoing[peer], stream.mayTakePiece(pace) else { continue }
                let verifies = stream.isDoubtful && stream.next == 0
                let bytes = min(stream.pieceBytes, pace.pieceBytes)
                reads.append(
                    .init(
                        peer: peer, index: stream.index, offset: stream.next, maximumBytes: bytes,
                        verifiesWhole: verifies))
                if verifies { stream.isDoubtful = false }
                stream.next += UInt64(bytes)
                if let total = stream.total { stream.next = min(stream.next, total) }
                outgoing[peer] = stream
                balance -= Double(bytes)
                servedLast = peer
                isOver = false
            }
        }
        return reads
    }
}

extension SnapshotSender.Outgoing {
    fileprivate func mayTakePiece(_ pace: SnapshotSender.Pace) -> Bool {
        if let total, next >= total { return false }
        guard next >= acknowledged else { return true }
        return next - acknowledged < UInt64(window * min(pieceBytes, pace.pieceBytes))
    }
}

import ByteCoding
import Raft

/// Decides which blobs a server fetches, sends and deletes. This is a value without clock, socket or file: it is told what happens, and puts into
/// `effects` what is to be done. It remembers only the blobs that are missing or have no references, and looks the others up.
///
/// Bytes are sent only on request, piece by piece. So the sender has to remember nothing, and the receiver decides how much is on its way.
public struct BlobExchange: Sendable {
    public enum Effect: Equatable, Sendable {
        case send(BlobMessage, to: NodeID)
        /// Send a piece from the disk, or say that there is none.
        case serve(BlobID, offset: UInt64, count: UInt64, to: NodeID)
        /// Write a piece to the file that is being received. The first piece begins it anew. Call `failed` if this is not possible.
        case write(BlobID, offset: UInt64, [UInt8], isFirst: Bool)
        /// All pieces are there. Check the file, and call `received`.
        case finish(BlobID)
        /// Delete the file that was received in part.
        case discard(BlobID)
        case remove(BlobID)
        /// Check a file, because another server received other bytes from it. Call `lost` if it is damaged.
        case check(BlobID)
        /// The outcome of an `add` or a `find`: whether the blob is there.
        case conclude(request: UInt64, Result<Bool, BlobFailure>)
    }

    public struct Figures: Equatable, Sendable {
        /// The number and the size of the files. `BlobKeeper` fills them in.
        public var stored = 0
        public var bytes: UInt64 = 0
        /// Whether this server knows of no blob that it owes, but has not looked everywhere yet.
        public var isCounting = false
        /// Blobs that tuples refer to, and that are not here.
        public var missing = 0
        /// The missing blobs without which this server does not have its share yet. Another server has them, or may have them.
        public var owed = 0
        /// The missing blobs that no other server has either.
        public var lost = 0
        /// Blobs that were received from other servers since the start.
        public var fetched: UInt64 = 0
        /// The number of blobs that each server still has to get, if it has reported this lately. Blobs that no server has do not count.
        public var lacking: [NodeID: UInt64] = [:]
        /// Bytes for which each server's disk still has room, by its last report, including this one.
        public var rooms: [NodeID: UInt64] = [:]

        public init() {}
    }

    /// Why an existing file is of no use.
    public enum Flaw: Sendable { case damaged, unreadable }

    /// Perform these in their order, before the next input.
    public var effects: [Effect] = []

    let settings: BlobSettings
    let own: NodeID
    var members = BlobMembers()
    var now: MonotonicTime
    var random: SplitMix

    var adding: [BlobID: Adding] = [:]
    var fetches: [BlobID: Fetch] = [:]
    /// Fetches for which somebody waits come first.
    var fetchOrder: [BlobID] = []
    /// Servers that did not answer the last time.
    var silent: Set<NodeID> = []
    /// When each server was heard last. All servers send a report each second.
    private var heardAt: [NodeID: MonotonicTime] = [:]
    /// Blobs that are here only because somebody wanted to read them. No other server counts on these copies.
    private var borrowed: Set<BlobID> = []
    var lines: [NodeID: BlobLine] = [:]
    /// Blobs for which nobody waits are not fetched before this time, so that the disk can do other work.
    var restUntil = MonotonicTime.zero
    var missing = MissingBlobs()
    /// Files that count as missing, but stay until a sound copy replaces them or nothing refers to them. Each may be the only copy.
    private(set) var flawed: [BlobID: Flaw] = [:]
    private var fetched: UInt64 = 0

    /// Nil until this server has heard of all references.
    private var references: (any ReferredBlobs)?
    /// The folders that must be compared with the references before this server knows what it owes. Each has an estimate of its missing blobs.
    private(set) var doubtful: [UInt8: Int] = [:]
    /// Stored blobs without references, and since when they have none, or when they were last added.
    private var loose: [BlobID: MonotonicTime] = [:]
    /// Whether a comparison has found more blobs without references than `looseLimit` allows.
    var hasMoreLoose = false
    /// Since when this server has followed the log without a break; nil if it does not.
    private var currentSince: MonotonicTime?
    private var sweptAt = MonotonicTime.zero

    /// The reports of other servers, and when they came.
    private var lacking: [NodeID: (count: UInt64, toldAt: MonotonicTime)] = [:]
    private var toldAt = MonotonicTime.zero
    private var rooms: [NodeID: UInt64] = [:]

    private static let tellingMilliseconds: UInt64 = 1_000
    private static let believedMilliseconds: UInt64 = 5_000
    private static let silentMilliseconds: UInt64 = 3_000
    private static let downMilliseconds: UInt64 = 10_000
    private static let sweepMilliseconds: UInt64 = 10_000
    private static let removedPerSweep = 1_000
    /// Comparisons note no more loose blobs than this. A later round finds the others.
    private static let looseLimit = 100_000

    public init(own: NodeID, settings: BlobSettings = BlobSettings(), now: MonotonicTime, seed: UInt64) {
        self.own = own
        self.settings = settings
        self.now = now
        random = SplitMix(seed: seed)
    }

    public var figures: Figures {
        var figures = Figures()
        figures.missing = missing.count + unseen
        figures.fetched = fetched
        // A single server has nobody to fetch anything from.
        let isAlone = members.isOpen && members.others.isEmpty
        if !isAlone, !settings.mutations.contains(.readyWithoutFiles) {
            figures.owed = missing.owedCount + unseen
            figures.isCounting = figures.owed == 0 && !doubtful.isEmpty
        }
        figures.lost = missing.lostCount
        figures.lacking = lacking.filter { now.since($0.value.toldAt) < Self.believedMilliseconds * 1_000_000 }
            .mapValues(\.count)
        figures.lacking[own] = ownLack
        figures.rooms = rooms
        return figures
    }

    /// The latest time at which to call `advance`.
    public var nextTime: MonotonicTime {
        let idle = now.advanced(byMilliseconds: 1_000)
        guard members.isOpen else { return idle }
        let wanted = missing.nextTime ?? idle
        guard !adding.isEmpty || !fetches.isEmpty || wanted <= now else { return min(wanted, idle) }
        let soon = now.advanced(byMilliseconds: 50)
        return restUntil > now ? min(restUntil, soon) : soon
    }

    /// The estimated number of missing blobs that no comparison has found yet.
    private var unseen: Int { doubtful.values.reduce(0, +) }

    /// False while so many blobs are owed that the next comparison must wait. A new server of a large site lacks millions.
    var hasRoomForMissing: Bool { missing.owedCount < settings.owedAtOnce }

    private func isReferred(_ id: BlobID) -> Bool { references?.contains(id) ?? false }

    /// Whether this server takes a blob to be here.
    func expects(_ id: BlobID) -> Bool {
        loose[id] != nil || !missing.contains(id) && doubtful[id.folder] == nil && isReferred(id)
    }

    func isDown(_ server: NodeID) -> Bool { now.since(heardAt[server] ?? now) >= Self.downMilliseconds * 1_000_000 }

    // MARK: - Inputs

    public mutating func update(_ members: BlobMembers) {
        self.members = members
        silent.formIntersection(members.others)
        heardAt = Dictionary(uniqueKeysWithValues: members.others.map { ($0, heardAt[$0] ?? now) })
        lines = lines.filter { members.others.contains($0.key) }
        lacking = lacking.filter { members.others.contains($0.key) }
        rooms = rooms.filter { $0.key == own || members.others.contains($0.key) }
        for id in adding.keys.sorted() { considerAdding(id) }
        for id in fetchOrder { fetches[id]?.leaveSource(unlessIn: members.others) }
    }

    /// - Parameter isCurrent: whether this server follows the log, and so soon learns about every new tuple.
    public mutating func advance(to now: MonotonicTime, isCurrent: Bool) {
        self.now = max(self.now, now)
        currentSince = isCurrent ? currentSince ?? now : nil
        for (server, time) in heardAt where now.since(time) > Self.silentMilliseconds * 1_000_000 {
            silent.insert(server)
        }
        continueAdding()
        reviewFetches()
        sweep()
        tellFigures()
    }

    /// - Parameter room: the bytes for which this server's disk still has room.
    public mutating func measured(room: UInt64) { rooms[own] = room }

    /// - Parameter isStored: whether the blob is durable here. Only an offer, a want and a mismatch depend on that.
    public mutating func receive(_ message: BlobMessage, from sender: NodeID, isStored: Bool) {
        silent.remove(sender)
        if isDown(sender) { missing.serverReturned() }
        heardAt[sender] = now
        let id = message.id
        switch message.content {
        case .offer(let number):
            guard isStored else { return fetch(id, offeredBy: sender, number) }
            keep(id)
            effects.append(.send(BlobMessage(id, .stored(number: number)), to: sender))
        case .stored(let number): heardStored(id, number, by: sender)
        case .want(let offset, let count):
            isTaken(id)
            effects.append(
                isStored
                    ? .serve(id, offset: offset, count: count, to: sender)
                    : .send(BlobMessage(id, .absent), to: sender))
        case .piece(let offset, let total, let bytes): take(id, offset, total, bytes, from: sender)
        case .absent:
            if adding[id] != nil { return heardNoRoom(for: id, at: sender) }
            fetches[id]?.lacking.insert(sender)
            fetches[id]?.leave(sender)
        case .lacks(let count): lacking[sender] = (count, now)
        case .room(let count): rooms[sender] = count
        case .mismatch:
            if isStored { effects.append(.check(id)) }
        }
    }

    // MARK: - References

    /// - Parameter stored: the summary of the blobs that a folder has here; nil if it is not known.
    public mutating func refer(to references: any ReferredBlobs, stored: (UInt8) -> BlobSummary?) {
        (self.references, missing, doubtful) = (references, MissingBlobs(), [:])
        for folder in UInt8.min...UInt8.max {
            let (needed, here) = (references.summary(ofFolder: folder), stored(folder))
            guard needed.count > 0, needed != here || needed.count <= BlobSettings.smallFolder else { continue }
            doubtful[folder] = here.map { max(0, needed.count - $0.count) } ?? 0
        }
    }

    /// Finds the blobs of a folder that are missing, and those without references.
    /// - Parameter stored: the folder's blobs that are durable here.
    /// - Returns: the number of blobs on the larger side.
    @discardableResult
    public mutating func compare(_ folder: UInt8, stored: [BlobID]) -> Int {
        guard let references else { return stored.count }
        var needed = Set(references.blobs(inFolder: folder))
        let count = max(needed.count, stored.count)
        for id in stored {
            if flawed[id] != nil, needed.contains(id) { continue }
            missing.remove(id)
            if needed.remove(id) != nil {
                loose[id] = nil
            } else if loose[id] == nil {
                if loose.count < Self.looseLimit { loose[id] = now } else { hasMoreLoose = true }
            }
        }
        for id in needed.sorted() { miss(id) }
        doubtful[folder] = nil
        return count
    }

    public mutating func gainedReference(_ id: BlobID, isStored: Bool) {
        loose[id] = nil
        if !isStored { miss(id) }
    }

    public mutating func lostReference(_ id: BlobID, isStored: Bool) {
        missing.remove(id)
        if isStored || flawed[id] != nil { loose[id] = now }
    }

    private mutating func miss(_ id: BlobID) { missing.add(id, isOwed: !doubtful.isEmpty) }

    // MARK: - Files

    /// Notes that a blob from another server has arrived as a whole.
    /// - Parameter isSound: whether its bytes match its name, and are durable.
    public mutating func received(_ id: BlobID, isSound: Bool) {
        guard let fetch = fetches[id] else { return }
        guard isSound else { return beginAnew(id, fetch.transfer.senders) }
        fetched += 1
        arrived(id)
        if fetch.offers.isEmpty, !isReferred(id) { borrowed.insert(id) }
    }

    /// Deletes a blob that was fetched only for a reader.
    public mutating func release(_ id: BlobID) {
        guard borrowed.remove(id) != nil, !isReferred(id) else { return }
        remove(id)
    }

    /// Notes that this server has no usable copy of a blob.
    /// - Parameter flaw: nil if there is no file.
    public mutating func lost(_ id: BlobID, _ flaw: Flaw? = nil) {
        borrowed.remove(id)
        flawed[id] = flaw
        loose[id] = flaw == nil || isReferred(id) ? nil : loose[id] ?? now
        let own = own
        adding[id]?.holders.remove(own)
        if isReferred(id) { miss(id) }
    }

    // MARK: - Reports to other servers

    /// Nil if this server may not have heard of all references.
    private var ownLack: UInt64? {
        let count = missing.comingCount + unseen
        return references != nil && currentSince != nil && (doubtful.isEmpty || count > 0) ? UInt64(count) : nil
    }

    /// Reports figures, so that nobody removes a server that has blobs that the others lack, or adds blobs that do not fit on another's disk.
    private mutating func tellFigures() {
        guard members.isOpen, now.since(toldAt) >= Self.tellingMilliseconds * 1_000_000 else { return }
        toldAt = now
        let figures = [ownLack.map { BlobMessage.Content.lacks($0) }, rooms[own].map { .room($0) }].compactMap { $0 }
        for member in members.others {
            for figure in figures { effects.append(.send(BlobMessage(.ofNothing, figure), to: member)) }
        }
    }

    // MARK: - Storing and deleting

    /// Notes that a blob is durable here, wherever it came from.
    mutating func arrived(_ id: BlobID) {
        flawed[id] = nil
        keep(id)
        guard let fetch = endFetch(id) else { return }
        for (offerer, number) in fetch.offers.sorted(by: { $0.key < $1.key }) {
            effects.append(.send(BlobMessage(id, .stored(number: number)), to: offerer))
        }
        for request in fetch.requests { effects.append(.conclude(request: request, .success(true))) }
    }

    /// Notes that a blob is durable here, and was wanted just now.
    mutating func keep(_ id: BlobID) {
        borrowed.remove(id)
        missing.remove(id)
        guard loose[id] == nil || !settings.mutations.contains(.addingRenewsNothing) else { return }
        loose[id] = isReferred(id) ? nil : now
    }

    /// Deletes blobs that have had no references for long, but only if this server would have heard of new ones.
    private mutating func sweep() {
        let kept = settings.keptMilliseconds * 1_000_000
        guard now.since(sweptAt) >= min(kept, Self.sweepMilliseconds * 1_000_000) else { return }
        sweptAt = now
        let hasHeard = currentSince.map { now.since($0) >= kept } ?? false
        guard let references, hasHeard || settings.mutations.contains(.deletesWhileBehind) else { return }
        for id in loose.filter({ now.since($0.value) >= kept }).keys.sorted().prefix(Self.removedPerSweep) {
            // The news of a reference may still be on its way, or may have been lost in a rebuild of the index.
            if references.isUnused(id) { remove(id) } else if references.contains(id) { loose[id] = nil }
        }
    }

    private mutating func remove(_ id: BlobID) {
        loose[id] = nil
        borrowed.remove(id)
        flawed[id] = nil
        effects.append(.remove(id))
    }
}

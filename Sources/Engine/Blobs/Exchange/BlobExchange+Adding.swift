import Raft

/// A blob that was added here counts as added once a majority of the voters has it durably.
extension BlobExchange {
    struct Adding: Sendable {
        var requests: [UInt64]
        /// The number of this offer. Answers to earlier offers of the same bytes do not count, because the copies may be gone by now.
        var number: UInt64
        /// The servers that have the blob durably.
        var holders: Set<NodeID>
        /// The servers that have no room for the blob.
        var full: Set<NodeID> = []
        var offeredAt: MonotonicTime
        var timeoutEnds: MonotonicTime
        var ends: MonotonicTime
    }

    /// Call this when the bytes are durable here. `conclude` tells when a majority has them.
    public mutating func add(_ id: BlobID, for request: UInt64) {
        arrived(id)
        guard members.isOpen else {
            return effects.append(.conclude(request: request, .failure(.notOpen)))
        }
        if adding[id] != nil {
            adding[id]?.requests.append(request)
            return
        }
        adding[id] = Adding(
            requests: [request], number: random.next(), holders: [own], offeredAt: now,
            timeoutEnds: now.advanced(byMilliseconds: settings.addingTimeoutMilliseconds),
            ends: now.advanced(byMilliseconds: settings.longestAddingMilliseconds))
        offer(id)
        considerAdding(id)
    }

    private mutating func offer(_ id: BlobID) {
        guard let adding = adding[id] else { return }
        self.adding[id]?.offeredAt = now
        for member in members.others where !adding.holders.contains(member) {
            effects.append(.send(BlobMessage(id, .offer(number: adding.number)), to: member))
        }
    }

    mutating func heardStored(_ id: BlobID, _ number: UInt64, by server: NodeID) {
        guard let known = adding[id]?.number, known == number || settings.mutations.contains(.lateAnswersCount) else {
            return
        }
        adding[id]?.holders.insert(server)
        adding[id]?.full.remove(server)
        considerAdding(id)
    }

    mutating func heardNoRoom(for id: BlobID, at server: NodeID) {
        adding[id]?.full.insert(server)
        considerAdding(id)
    }

    /// Notes that a server asks for a piece, so the blob spreads.
    mutating func isTaken(_ id: BlobID) {
        let end = now.advanced(byMilliseconds: settings.addingTimeoutMilliseconds)
        adding[id]?.timeoutEnds = end
    }

    mutating func considerAdding(_ id: BlobID) {
        guard let adding = adding[id] else { return }
        if members.isMajority(adding.holders) || settings.mutations.contains(.addedAlone) {
            return conclude(id, .success(true))
        }
        let possible = Set(members.others).union([own]).subtracting(adding.full)
        guard !adding.full.isEmpty, !members.isMajority(possible) else { return }
        conclude(id, .failure(.tooFewHaveRoom))
    }

    mutating func continueAdding() {
        guard !adding.isEmpty else { return }
        for id in adding.keys.sorted() {
            guard let adding = adding[id] else { continue }
            if now >= min(adding.timeoutEnds, adding.ends) {
                conclude(id, .failure(.noMajority(has: adding.holders.count, of: members.others.count + 1)))
            } else if now.since(adding.offeredAt) >= settings.offerMilliseconds * 1_000_000 {
                offer(id)
            }
        }
    }

    private mutating func conclude(_ id: BlobID, _ result: Result<Bool, BlobFailure>) {
        guard let adding = adding.removeValue(forKey: id) else { return }
        for request in adding.requests { effects.append(.conclude(request: request, result)) }
    }
}

extension BlobFailure {
    static let notOpen = BlobFailure(
        .unavailable, "Pictures cannot be stored as files until all servers are upgraded.")
    static let tooFewHaveRoom = BlobFailure(.diskFull, "The disks of too many servers are full.")

    static func noMajority(has: Int, of all: Int) -> BlobFailure {
        BlobFailure(
            .unavailable,
            "Only \(has) of \(all) servers could store the file in time. Try again when more can be reached.")
    }
}

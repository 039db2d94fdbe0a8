import ByteCoding

/// All sessions. A session's slot differs from server to server, so no result may depend on it.
struct SessionTable: Sendable {
    /// Each session's slot plus one, by the session's mixed id.
    private var slotOf = KeyTable()
    private var slots: ContiguousArray<Session> = []
    private var free: ContiguousArray<Int> = []
    /// The session of the last lookup. Commands of one session often follow each other.
    private var latest: (id: UInt64, slot: Int)?
    var ended = EndedSessions()
    private(set) var shares = CallerCounts()
    private(set) var memory = MemoryUse()

    var count: Int { slotOf.count }
    var commandCount: Int { slots.reduce(0) { $0 + $1.windowCount } }

    func slot(of id: UInt64) -> Int? {
        let value = slotOf[Self.mixed(id)]
        return value > 0 ? Int(value - 1) : nil
    }

    /// One round of the hash maps different ids to different values, so no two sessions collide. Clients choose the ids of their sessions. Because
    /// the seed is secret, they cannot choose many ids that fall into the same part of the table.
    private static func mixed(_ id: UInt64) -> UInt64 {
        var hash = StableHash(seed)
        hash.mix(id)
        return hash.value
    }

    private static let seed = UInt64.random(in: .min ... .max)

    /// Like `slot(of:)`, but faster for the session of the last lookup.
    mutating func find(_ id: UInt64) -> Int? {
        if let latest, latest.id == id { return latest.slot }
        guard let slot = slot(of: id) else { return nil }
        latest = (id, slot)
        return slot
    }

    subscript(slot: Int) -> Session {
        _read { yield slots[slot] }
        _modify {
            let before = slots[slot].memory
            yield &slots[slot]
            let after = slots[slot].memory
            if after != before { remember(after - before, for: slots[slot].caller) }
        }
    }

    /// - Precondition: no session has that id.
    @discardableResult
    mutating func open(_ session: Session) -> Int {
        remember(session.memory, for: session.caller)
        let slot = free.popLast() ?? slots.count
        if slot == slots.count { slots.append(session) } else { slots[slot] = session }
        slotOf.set(Self.mixed(session.id), UInt64(slot) + 1)
        shares.add(1, to: CallerCounts.key(session.caller))
        return slot
    }

    mutating func close(_ id: UInt64) {
        guard let slot = slot(of: id) else { return }
        slotOf.remove(Self.mixed(id))
        shares.remove(1, from: CallerCounts.key(slots[slot].caller))
        remember(-slots[slot].memory, for: slots[slot].caller)
        latest = nil
        ended.add(id)
        slots[slot] = Session(id: Self.nobody, timeoutMilliseconds: 0, caller: [])
        free.append(slot)
    }

    private mutating func remember(_ growth: Int, for caller: [UInt8]) {
        let owner = caller.withUnsafeBytes(CallerCounts.owner)
        if growth > 0 { memory.add(growth, to: owner) } else { memory.remove(-growth, from: owner) }
    }

    /// The ids of all sessions, ascending.
    var ids: [UInt64] { slots.map(\.id).filter { $0 != Self.nobody }.sorted() }

    /// The id in a free slot. No session has it.
    private static let nobody: UInt64 = 0
}

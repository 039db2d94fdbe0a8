/// A hash table from well-mixed 64-bit keys to numbers other than 0, with open addressing, linear probing and 16 bytes for each slot.
struct KeyTable: Sendable {
    private struct Slot: Sendable, BitwiseCopyable {
        var key: UInt64 = 0
        /// 0 in an empty slot.
        var value: UInt64 = 0
    }

    private var slots: ContiguousArray<Slot> = []
    private(set) var count = 0

    init() {}

    /// Creates a table with room for this many keys before it grows.
    init(reserving capacity: Int) {
        if capacity > 0 { resize(to: KeyTable.size(for: capacity)) }
    }

    private static func size(for count: Int) -> Int {
        var size = 8
        while size * 3 < count * 4 { size *= 2 }
        return size
    }

    /// The slot of the key, or the empty slot where it belongs. There is always an empty slot.
    @inline(__always)
    private static func find(_ key: UInt64, in slots: UnsafeBufferPointer<Slot>) -> Int {
        let mask = slots.count - 1
        var place = Int(truncatingIfNeeded: key) & mask
        while slots[place].value != 0, slots[place].key != key { place = (place + 1) & mask }
        return place
    }

    /// The value of the key; 0 if there is none.
    subscript(key: UInt64) -> UInt64 {
        guard count > 0 else { return 0 }
        return slots.withUnsafeBufferPointer { $0[KeyTable.find(key, in: $0)].value }
    }

    /// Calls `visit` with every key and its value, in no particular order.
    func forEach(_ visit: (UInt64, UInt64) -> Void) {
        for slot in slots where slot.value != 0 { visit(slot.key, slot.value) }
    }

    /// Sets the value of a key, unless it has one.
    /// - Parameter value: not 0.
    /// - Returns: the value that the key already had, and keeps; 0 if it had none.
    mutating func add(_ key: UInt64, _ value: UInt64) -> UInt64 {
        if (count + 1) * 4 > slots.count * 3 { resize(to: max(8, slots.count * 2)) }
        let old = slots.withUnsafeMutableBufferPointer { slots -> UInt64 in
            let place = KeyTable.find(key, in: UnsafeBufferPointer(slots))
            let old = slots[place].value
            if old == 0 { slots[place] = Slot(key: key, value: value) }
            return old
        }
        if old == 0 { count += 1 }
        return old
    }

    /// - Parameter value: not 0.
    mutating func set(_ key: UInt64, _ value: UInt64) {
        if (count + 1) * 4 > slots.count * 3 { resize(to: max(8, slots.count * 2)) }
        let place = slots.withUnsafeBufferPointer { KeyTable.find(key, in: $0) }
        if slots[place].value == 0 { count += 1 }
        slots[place] = Slot(key: key, value: value)
    }

    /// Removes all keys, and keeps the memory.
    mutating func removeAll() {
        slots.withUnsafeMutableBufferPointer { $0.update(repeating: Slot()) }
        count = 0
    }

    mutating func remove(_ key: UInt64) {
        guard count > 0 else { return }
        let removed = slots.withUnsafeMutableBufferPointer { slots -> Bool in
            var hole = KeyTable.find(key, in: UnsafeBufferPointer(slots))
            guard slots[hole].value != 0 else { return false }
            // Keys that were displaced by the removed one move up, so that no search ends at the hole.
            let mask = slots.count - 1
            var place = hole
            while true {
                place = (place + 1) & mask
                guard slots[place].value != 0 else { break }
                let home = Int(truncatingIfNeeded: slots[place].key) & mask
                if (place &- home) & mask >= (place &- hole) & mask {
                    slots[hole] = slots[place]
                    hole = place
                }
            }
            slots[hole] = Slot()
            return true
        }
        guard removed else { return }
        count -= 1
        if slots.count > 64, count * 8 < slots.count { resize(to: slots.count / 4) }
    }

    private mutating func resize(to size: Int) {
        let old = slots
        slots = ContiguousArray(repeating: Slot(), count: size)
        slots.withUnsafeMutableBufferPointer { slots in
            for slot in old where slot.value != 0 {
                slots[KeyTable.find(slot.key, in: UnsafeBufferPointer(slots))] = slot
            }
        }
    }
}

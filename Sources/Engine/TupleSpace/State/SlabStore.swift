/// Records of bytes under ascending 64-bit ids, in slabs of about 512 records or 64 KiB.
///
/// A captured copy of the store shares the slabs' arrays. The next change to a slab copies only the arrays of that slab. So a capture costs one
/// reference, and no write waits for copying more than about 64 KiB.
struct SlabStore: Sendable {
    /// The place of a record. Valid until the next change of the store.
    struct Place {
        fileprivate var slab: Int
        fileprivate var entry: Int
    }

    private static let slabRecords = 512
    private static let slabBytes = 64 << 10
    /// If a slab with several records would exceed this many live bytes, a rewritten record gets its own slab. So offsets stay within 20 bits.
    private static let sharedBytes = 256 << 10

    /// Ascending by id. All slabs but the last have a live record.
    private var slabs: ContiguousArray<Slab> = []
    /// For each slab, a number at or below all of its ids. They have an array of their own, so that a search touches no slab.
    private var firsts: ContiguousArray<UInt64> = []
    private(set) var count = 0

    /// - Parameter id: above all earlier ids, and below 2^63.
    /// - Parameter label: any number, returned with the record.
    /// - Parameter trailer: a word that is stored beside the bytes.
    /// - Parameter owner: another word; 0 takes no memory.
    mutating func append(
        _ id: UInt64, label: UInt16, held: Bool = false, _ bytes: UnsafeRawBufferPointer, trailer: UInt64? = nil,
        owner: UInt64 = 0
    ) {
        if let last = slabs.last, last.isFull {
            slabs[slabs.count - 1].seal()
            if last.live == 0 { dropSlab(slabs.count - 1) }
        }
        if slabs.last.map(\.isFull) ?? true {
            slabs.append(slabs.isEmpty ? Slab() : Slab(likely: SlabStore.slabBytes))
            firsts.append(id)
        } else if slabs[slabs.count - 1].isWorthClearing {
            slabs[slabs.count - 1].clear()
            firsts[slabs.count - 1] = id
        }
        slabs[slabs.count - 1].append(id, label: label, held: held, bytes, trailer: trailer, owner: owner)
        count += 1
    }

    func place(of id: UInt64) -> Place? {
        let slab = firsts.withUnsafeBufferPointer { firsts -> Int in
            guard let last = firsts.last, id < last else { return firsts.count - 1 }
            var (low, high) = (0, firsts.count)
            while low < high {
                let middle = (low + high) / 2
                if firsts[middle] <= id { low = middle + 1 } else { high = middle }
            }
            return low - 1
        }
        guard slab >= 0, let entry = slabs[slab].find(id) else { return nil }
        return Place(slab: slab, entry: entry)
    }

    func label(_ place: Place) -> UInt16 { slabs[place.slab].entries[place.entry].label }
    func isHeld(_ place: Place) -> Bool { slabs[place.slab].entries[place.entry].isHeld }

    @inline(__always)
    func withBytes<Result>(_ place: Place, _ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        slabs[place.slab].withBytes(place.entry, body)
    }

    func trailer(_ place: Place) -> UInt64? { slabs[place.slab].trailer(place.entry) }
    func owner(_ place: Place) -> UInt64 { slabs[place.slab].owner(place.entry) }

    /// - Precondition: the record has a trailer.
    mutating func setTrailer(_ place: Place, _ trailer: UInt64) { slabs[place.slab].setTrailer(place.entry, trailer) }

    /// Replaces a record's bytes, trailer and owner under the same id. Earlier places are no longer valid.
    mutating func rewrite(_ place: Place, _ bytes: [UInt8], trailer: UInt64?, owner: UInt64) {
        var place = place
        let growth = bytes.count + 16
        if slabs[place.slab].liveBytes + growth > SlabStore.sharedBytes {
            // A record that is alone in its slab may have any size.
            isolate(&place)
        }
        slabs[place.slab].rewrite(place.entry, bytes, trailer: trailer, owner: owner)
    }

    /// Gives a record a slab of its own.
    private mutating func isolate(_ place: inout Place) {
        let parts = slabs[place.slab].split(around: place.entry)
        slabs.replaceSubrange(place.slab...place.slab, with: parts.map(\.slab))
        firsts.replaceSubrange(place.slab...place.slab, with: parts.map(\.slab.entries[0].id))
        let own = parts.firstIndex { $0.isOwn } ?? 0
        place = Place(slab: place.slab + own, entry: 0)
    }

    mutating func setHeld(_ place: Place, _ held: Bool) { slabs[place.slab].entries[place.entry].isHeld = held }

    /// Overwrites a word within a record.
    mutating func overwrite(_ place: Place, at offset: Int, _ word: UInt64) {
        let start = slabs[place.slab].entries[place.entry].offset + offset
        withUnsafeBytes(of: word.littleEndian) { for i in 0..<8 { slabs[place.slab].bytes[start + i] = $0[i] } }
    }

    mutating func remove(_ place: Place) {
        count -= 1
        slabs[place.slab].remove(place.entry)
        let isLast = place.slab == slabs.count - 1
        if slabs[place.slab].live == 0, !isLast {
            dropSlab(place.slab)
        } else if !isLast, slabs[place.slab].isSparse {
            slabs[place.slab].compact()
        }
    }

    private mutating func dropSlab(_ index: Int) {
        slabs.remove(at: index)
        firsts.remove(at: index)
    }

    /// The lowest id and its place.
    var first: (id: UInt64, place: Place)? {
        for slab in slabs.indices where slabs[slab].live > 0 {
            let entry = slabs[slab].firstLive
            return (slabs[slab].entries[entry].id, Place(slab: slab, entry: entry))
        }
        return nil
    }

    /// Calls `visit` with the records with this label that are not held, in ascending order.
    func forEachVisible(labelled label: UInt16, _ visit: (UInt64, UnsafeRawBufferPointer) -> Void) {
        for slab in slabs {
            slab.bytes.withUnsafeBytes { bytes in
                for entry in slab.entries where entry.label == label && entry.isLive && !entry.isHeld {
                    visit(entry.id, entry.record(in: bytes))
                }
            }
        }
    }

    /// A record as `forEach` passes it on.
    struct Record {
        var id: UInt64
        var label: UInt16
        var isHeld: Bool
        /// Valid only during the visit.
        var bytes: UnsafeRawBufferPointer
        var trailer: UInt64?
        var owner: UInt64
    }

    /// Calls `visit` with the live records above an id, in ascending order, until it returns false.
    func forEach(after id: UInt64 = 0, _ visit: (Record) throws -> Bool) rethrows {
        for (number, slab) in slabs.enumerated() {
            // All ids of a slab are below the first id of the next slab.
            if number + 1 < firsts.count, firsts[number + 1] <= id { continue }
            let goesOn = try slab.bytes.withUnsafeBytes { bytes in
                for entry in slab.entries where entry.isLive && entry.id > id {
                    let record = Record(
                        id: entry.id, label: entry.label, isHeld: entry.isHeld, bytes: entry.record(in: bytes),
                        trailer: entry.trailer(in: bytes), owner: entry.owner(in: bytes))
                    guard try visit(record) else { return false }
                }
                return true
            }
            guard goesOn else { return }
        }
    }
}

extension SlabStore {
    /// A record's position and flags: offset 20 bits, length 24 bits, label 16 bits, and one bit each for held, live, trailer and owner. The trailer
    /// and the owner take 8 bytes each, after the record's bytes.
    fileprivate struct Entry: Sendable, BitwiseCopyable {
        var id: UInt64
        private var packed: UInt64

        init(id: UInt64, offset: Int, length: Int, label: UInt16, held: Bool, hasTrailer: Bool, hasOwner: Bool) {
            self.id = id
            packed =
                UInt64(offset) | UInt64(length) << 20 | UInt64(label) << 44 | (held ? 1 << 60 : 0) | 1 << 61
                | (hasTrailer ? 1 << 62 : 0) | (hasOwner ? 1 << 63 : 0)
        }

        var hasTrailer: Bool { packed >> 62 & 1 == 1 }
        var hasOwner: Bool { packed >> 63 == 1 }
        /// The length of the record with its trailer and owner.
        var size: Int { length + (hasTrailer ? 8 : 0) + (hasOwner ? 8 : 0) }

        var offset: Int { Int(packed & 0xF_FFFF) }
        var length: Int { Int(packed >> 20 & 0xFF_FFFF) }
        var label: UInt16 { UInt16(truncatingIfNeeded: packed >> 44) }
        var isLive: Bool { packed >> 61 & 1 == 1 }

        var isHeld: Bool {
            get { packed >> 60 & 1 == 1 }
            set { packed = packed & ~(1 << 60) | (newValue ? 1 << 60 : 0) }
        }

        mutating func kill() { packed &= ~(1 << 61) }

        @inline(__always)
        func record(in bytes: UnsafeRawBufferPointer) -> UnsafeRawBufferPointer {
            UnsafeRawBufferPointer(rebasing: bytes[offset..<offset + length])
        }

        func trailer(in bytes: UnsafeRawBufferPointer) -> UInt64? {
            guard hasTrailer else { return nil }
            return UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + length, as: UInt64.self))
        }

        func owner(in bytes: UnsafeRawBufferPointer) -> UInt64 {
            guard hasOwner else { return 0 }
            return UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + size - 8, as: UInt64.self))
        }
    }

    fileprivate struct Slab: Sendable {
        var entries: ContiguousArray<Entry> = []
        var bytes: ContiguousArray<UInt8> = []
        var live = 0
        var liveBytes = 0
        /// The index of the first live entry.
        var firstLive = 0

        // An offset is below `slabBytes`, so it fits its 20 bits; a record's length is a little above 1 MiB at most, below 2^24.
        var isFull: Bool { entries.count >= SlabStore.slabRecords || bytes.count >= SlabStore.slabBytes }
        /// Whether to empty the slab and fill it again from the start, whose memory is still cached. This is not worth the work for a few entries.
        var isWorthClearing: Bool { live == 0 && entries.count >= 32 }
        var isSparse: Bool { live * 4 < entries.count || liveBytes * 4 < bytes.count }

        mutating func append(
            _ id: UInt64, label: UInt16, held: Bool, _ record: UnsafeRawBufferPointer, trailer: UInt64?, owner: UInt64
        ) {
            let entry = Entry(
                id: id, offset: bytes.count, length: record.count, label: label, held: held, hasTrailer: trailer != nil,
                hasOwner: owner != 0)
            entries.append(entry)
            bytes.append(contentsOf: record)
            if let trailer { appendWord(trailer) }
            if owner != 0 { appendWord(owner) }
            live += 1
            liveBytes += entry.size
        }

        private mutating func appendWord(_ word: UInt64) {
            withUnsafeBytes(of: word.littleEndian) { bytes.append(contentsOf: $0) }
        }

        func trailer(_ index: Int) -> UInt64? { bytes.withUnsafeBytes { entries[index].trailer(in: $0) } }
        func owner(_ index: Int) -> UInt64 { bytes.withUnsafeBytes { entries[index].owner(in: $0) } }

        mutating func setTrailer(_ index: Int, _ word: UInt64) {
            let start = entries[index].offset + entries[index].length
            withUnsafeBytes(of: word.littleEndian) { for i in 0..<8 { bytes[start + i] = $0[i] } }
        }

        /// Appends the new bytes. The old ones are garbage until the slab is compacted.
        mutating func rewrite(_ index: Int, _ record: [UInt8], trailer: UInt64?, owner: UInt64) {
            let old = entries[index]
            liveBytes -= old.size
            entries[index] = Entry(
                id: old.id, offset: old.offset, length: 0, label: old.label, held: old.isHeld, hasTrailer: false,
                hasOwner: false)
            if bytes.count + record.count > 2 * SlabStore.sharedBytes { compact() }
            // Compacting drops dead entries, so this entry may have moved.
            let place = find(old.id) ?? index
            let entry = Entry(
                id: old.id, offset: bytes.count, length: record.count, label: old.label, held: old.isHeld,
                hasTrailer: trailer != nil, hasOwner: owner != 0)
            entries[place] = entry
            bytes.append(contentsOf: record)
            if let trailer { appendWord(trailer) }
            if owner != 0 { appendWord(owner) }
            liveBytes += entry.size
        }

        /// Splits the live records into up to three slabs: those before a record, the record itself, and those after it. Empty slabs are left out.
        func split(around index: Int) -> [(slab: Slab, isOwn: Bool)] {
            [entries[..<index], entries[index...index], entries[(index + 1)...]].enumerated().compactMap { part, some in
                var slab = Slab()
                bytes.withUnsafeBytes { bytes in
                    for entry in some where entry.isLive {
                        slab.append(
                            entry.id, label: entry.label, held: entry.isHeld, entry.record(in: bytes),
                            trailer: entry.trailer(in: bytes), owner: entry.owner(in: bytes))
                    }
                }
                return slab.live > 0 ? (slab, part == 1) : nil
            }
        }

        func find(_ id: UInt64) -> Int? {
            entries.withUnsafeBufferPointer { entries in
                var (low, high) = (firstLive, entries.count)
                while low < high {
                    let middle = (low + high) / 2
                    if entries[middle].id < id { low = middle + 1 } else { high = middle }
                }
                return low < entries.count && entries[low].id == id && entries[low].isLive ? low : nil
            }
        }

        @inline(__always)
        func withBytes<Result>(_ index: Int, _ body: (UnsafeRawBufferPointer) -> Result) -> Result {
            let entry = entries[index]
            return bytes.withUnsafeBytes { body(entry.record(in: $0)) }
        }

        mutating func remove(_ index: Int) {
            entries[index].kill()
            live -= 1
            liveBytes -= entries[index].size
            guard index == firstLive else { return }
            while firstLive < entries.count, !entries[firstLive].isLive { firstLive += 1 }
        }

        /// Drops all entries, which are dead, and keeps the memory.
        mutating func clear() {
            entries.removeAll(keepingCapacity: true)
            bytes.removeAll(keepingCapacity: bytes.capacity <= 2 * SlabStore.slabBytes)
            liveBytes = 0
            firstLive = 0
        }

        init() {}

        /// - Parameter bytes: the expected size of the records. If the arrays grew by doubling, each would be copied several times.
        init(likely bytes: Int) {
            self.bytes.reserveCapacity(bytes + bytes / 16)
            entries.reserveCapacity(SlabStore.slabRecords / 2)
        }

        /// Call this when nothing more will be appended. It frees the unused capacity if that is worth copying the slab.
        mutating func seal() {
            let room = bytes.capacity - liveBytes + (entries.capacity - live) * MemoryLayout<Entry>.stride
            guard room > SlabStore.slabBytes / 8 else { return }
            guard live == entries.count, liveBytes == bytes.count else { return compact() }
            // Without garbage, two plain copies are much faster than one for each record.
            entries = entries.withUnsafeBufferPointer { ContiguousArray($0) }
            bytes = bytes.withUnsafeBufferPointer { ContiguousArray($0) }
        }

        mutating func compact() {
            var entries = ContiguousArray<Entry>()
            entries.reserveCapacity(live)
            var bytes = ContiguousArray<UInt8>()
            bytes.reserveCapacity(liveBytes)
            self.bytes.withUnsafeBytes { old in
                for entry in self.entries where entry.isLive {
                    entries.append(
                        Entry(
                            id: entry.id, offset: bytes.count, length: entry.length, label: entry.label,
                            held: entry.isHeld, hasTrailer: entry.hasTrailer, hasOwner: entry.hasOwner))
                    bytes.append(contentsOf: old[entry.offset..<entry.offset + entry.size])
                }
            }
            self.entries = entries
            self.bytes = bytes
            firstLive = 0
        }
    }
}

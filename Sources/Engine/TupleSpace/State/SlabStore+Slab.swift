extension SlabStore {
    /// A record's position and flags: offset 20 bits, length 24 bits, label 16 bits, and one bit each for held, live, trailer and owner. The trailer
    /// and the owner take 8 bytes each, after the record's bytes.
    struct Entry: Sendable, BitwiseCopyable {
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

    struct Slab: Sendable {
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
            let id = entries[index].id
            return [(part { $0 < id }, false), (part { $0 == id }, true), (part { $0 > id }, false)].filter {
                $0.0.live > 0
            }
        }

        /// A slab with the live records whose ids are chosen.
        func part(_ isChosen: (UInt64) -> Bool) -> Slab {
            var slab = Slab()
            slab.append(contentsOf: self, where: isChosen)
            return slab
        }

        func hasRoom(for other: Slab, records: Int) -> Bool {
            entries.count + other.live <= records && bytes.count + other.liveBytes <= SlabStore.slabBytes
        }

        /// Appends the live records of a slab with higher ids.
        mutating func append(contentsOf other: Slab, where isChosen: (UInt64) -> Bool = { _ in true }) {
            other.bytes.withUnsafeBytes { bytes in
                for entry in other.entries where entry.isLive && isChosen(entry.id) {
                    append(
                        entry.id, label: entry.label, held: entry.isHeld, entry.record(in: bytes),
                        trailer: entry.trailer(in: bytes), owner: entry.owner(in: bytes))
                }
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

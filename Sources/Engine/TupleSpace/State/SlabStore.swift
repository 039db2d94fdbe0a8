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

    static let slabRecords = 512
    static let slabBytes = 64 << 10
    /// If a slab with several records would exceed this many live bytes, a rewritten record gets its own slab. So offsets stay within 20 bits.
    static let sharedBytes = 256 << 10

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

    /// Adds a record among the others. This rebuilds a slab, so it is much slower than `append`.
    /// - Parameter id: of no live record, and below all ids that are appended later.
    mutating func insert(_ id: UInt64, label: UInt16, _ bytes: UnsafeRawBufferPointer, owner: UInt64) {
        guard !slabs.isEmpty else { return append(id, label: label, bytes, owner: owner) }
        let number = max(0, slab(for: id))
        var (lower, upper) = (slabs[number].part { $0 < id }, slabs[number].part { $0 > id })
        var parts: [Slab] = []
        if lower.isFull {
            parts.append(lower)
            lower = Slab()
        }
        lower.append(id, label: label, held: false, bytes, trailer: nil, owner: owner)
        if lower.hasRoom(for: upper, records: SlabStore.slabRecords) {
            lower.append(contentsOf: upper)
            upper = Slab()
        }
        parts += [lower, upper].filter { $0.live > 0 }
        slabs.replaceSubrange(number...number, with: parts)
        firsts.replaceSubrange(number...number, with: parts.map(\.entries[0].id))
        count += 1
    }

    func place(of id: UInt64) -> Place? {
        let slab = slab(for: id)
        guard slab >= 0, let entry = slabs[slab].find(id) else { return nil }
        return Place(slab: slab, entry: entry)
    }

    /// - Returns: -1 if the id is below all slabs.
    @inline(__always)
    private func slab(for id: UInt64) -> Int {
        firsts.withUnsafeBufferPointer { firsts -> Int in
            guard let last = firsts.last, id < last else { return firsts.count - 1 }
            var (low, high) = (0, firsts.count)
            while low < high {
                let middle = (low + high) / 2
                if firsts[middle] <= id { low = middle + 1 } else { high = middle }
            }
            return low - 1
        }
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
            joinWithPrevious(place.slab)
        }
    }

    /// Without this, each follow among old posts would keep a slab of its own.
    private mutating func joinWithPrevious(_ number: Int) {
        guard number > 0, slabs[number - 1].hasRoom(for: slabs[number], records: SlabStore.slabRecords / 8) else {
            return
        }
        let slab = slabs[number]
        dropSlab(number)
        slabs[number - 1].append(contentsOf: slab)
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

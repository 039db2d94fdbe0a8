import ByteCoding

/// A file: its contents in the page cache and on the medium, and the sectors that are not written yet.
package struct SimulatedContents: Sendable {
    package static let sector = 512

    private(set) var cache: [UInt8] = []
    private(set) var medium: [UInt8] = []
    /// The unwritten sectors, in the order in which they were first changed. `isDirty` has the same information by sector number.
    private var dirty: [Int] = []
    private var isDirty: [Bool] = []

    mutating func write(_ bytes: [UInt8], at offset: Int) {
        guard !bytes.isEmpty else { return }
        grow(to: offset + bytes.count)
        cache.withUnsafeMutableBytes { target in
            bytes.withUnsafeBytes { UnsafeMutableRawBufferPointer(rebasing: target[offset...]).copyMemory(from: $0) }
        }
        for sector in offset / Self.sector...(offset + bytes.count - 1) / Self.sector { markDirty(sector) }
    }

    mutating func grow(to length: Int) {
        guard length > cache.count else { return }
        cache.append(contentsOf: [UInt8](repeating: 0, count: length - cache.count))
    }

    mutating func truncate() {
        self = SimulatedContents()
    }

    /// Writes all changed sectors to the medium.
    mutating func sync() {
        for sector in dirty { copyToMedium(sector) }
        resizeMedium(to: cache.count)
        forgetDirty()
    }

    /// Simulates a failed sync: all sectors count as written, but some are not.
    mutating func failSync(_ chance: inout SplitMix) {
        for sector in dirty where chance.coin() { copyToMedium(sector) }
        forgetDirty()
    }

    /// Simulates a crash: some changed sectors reach the medium, and the cache is lost.
    mutating func crash(keeping keeps: (inout SplitMix) -> Bool, _ chance: inout SplitMix) {
        let keepsLength = keeps(&chance)
        for sector in dirty where keeps(&chance) {
            if keepsLength || (sector + 1) * Self.sector <= medium.count { copyToMedium(sector) }
        }
        if keepsLength { resizeMedium(to: max(medium.count, cache.count)) }
        cache = medium
        forgetDirty()
    }

    mutating func rot(at offset: Int, bit: Int) -> Bool {
        guard offset < cache.count else { return false }
        let mask = UInt8(1) << UInt8(bit & 7)
        cache[offset] ^= mask
        if offset < medium.count { medium[offset] ^= mask }
        return true
    }

    private mutating func markDirty(_ sector: Int) {
        if sector >= isDirty.count {
            isDirty.append(contentsOf: repeatElement(false, count: sector + 1 - isDirty.count))
        }
        guard !isDirty[sector] else { return }
        isDirty[sector] = true
        dirty.append(sector)
    }

    private mutating func forgetDirty() {
        for sector in dirty { isDirty[sector] = false }
        dirty.removeAll(keepingCapacity: true)
    }

    private mutating func copyToMedium(_ sector: Int) {
        let start = sector * Self.sector
        let end = min(start + Self.sector, cache.count)
        guard start < end else { return }
        resizeMedium(to: max(medium.count, end))
        medium.withUnsafeMutableBytes { target in
            cache.withUnsafeBytes { source in
                UnsafeMutableRawBufferPointer(rebasing: target[start...])
                    .copyMemory(from: UnsafeRawBufferPointer(rebasing: source[start..<end]))
            }
        }
    }

    private mutating func resizeMedium(to length: Int) {
        guard length > medium.count else { return }
        medium.append(contentsOf: [UInt8](repeating: 0, count: length - medium.count))
    }
}

extension SplitMix {
    mutating func coin() -> Bool { next() & 1 == 0 }
}

import ByteCoding

/// The checksum that each page had when it was last written. An older version of a page has a right checksum of its own, but not this one.
///
/// The sums of a database are stored in the sectors of the `SyncedFile` after the first. A sector that is not valid leaves its pages unknown.
struct PageSums: Sendable {
    static let sectorBytes = 512
    /// Each sector ends with the epoch and its own checksum.
    private static let perSector = sectorBytes / 4 - 2

    /// Release 0.3.0 writes pages without their sums. A new epoch then makes all stored sectors invalid.
    private(set) var epoch: UInt32 = 1
    /// 0 stands for an unknown sum.
    private var sums: [UInt32] = []
    private var changedSectors: Set<Int> = []

    init() {}

    /// - Parameter epoch: 0 to begin a new one.
    init(file bytes: [UInt8], epoch: UInt32) {
        var highest: UInt32 = 0
        for start in stride(from: Self.sectorBytes, through: bytes.count - Self.sectorBytes, by: Self.sectorBytes) {
            let sector = bytes[start..<start + Self.sectorBytes]
            let words = sector.words
            let isWhole = words.last == sector.dropLast(4).withUnsafeBytes { crc32c($0) }
            if isWhole { highest = max(highest, words[Self.perSector]) }
            if isWhole, words[Self.perSector] == epoch {
                sums += words.prefix(Self.perSector)
            } else {
                sums += repeatElement(0, count: Self.perSector)
            }
        }
        self.epoch = epoch > 0 ? epoch : highest &+ 1
    }

    /// - Parameter page: counted from 1.
    subscript(page: Int) -> UInt32? { page <= sums.count && sums[page - 1] != 0 ? sums[page - 1] : nil }

    mutating func set(_ sum: UInt32, of page: Int) {
        while sums.count < page { sums += repeatElement(0, count: Self.perSector) }
        sums[page - 1] = sum
        changedSectors.insert((page - 1) / Self.perSector)
    }

    /// The sectors that have changed since the last call, with their offsets in the file.
    mutating func takeChanges() -> [(offset: UInt64, bytes: [UInt8])] {
        defer { changedSectors = [] }
        return changedSectors.sorted().map { sector in
            let bytes = [UInt8](words: Array(sums[(sector * Self.perSector)...].prefix(Self.perSector)) + [epoch])
            return (UInt64((sector + 1) * Self.sectorBytes), bytes + [UInt8](words: [crc32c(bytes)]))
        }
    }
}

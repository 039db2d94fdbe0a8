import ByteCoding

/// The running totals of a `BlobDirectory`, for each of its folders. Those of large folders are saved, so that a start need not list them.
struct FolderTallies: Sendable {
    private struct Tally: Sendable {
        var summary = BlobSummary()
        var bytes: UInt64 = 0
        /// False if `bytes` is only an estimate.
        var isMeasured = false
    }

    /// By folder; nil for one that was neither listed nor saved.
    private var tallies = [Tally?](repeating: nil, count: 256)
    /// The folder that is being measured, and the blobs whose bytes its tally still lacks.
    private var measuring: (folder: UInt8, rest: Set<BlobID>)?

    var count: Int { tallies.reduce(0) { $0 + max(0, $1?.summary.count ?? 0) } }
    var bytes: UInt64 { tallies.reduce(0) { $0 &+ ($1?.bytes ?? 0) } }

    func summary(ofFolder folder: UInt8) -> BlobSummary? { tallies[Int(folder)]?.summary }

    mutating func change(_ id: BlobID, bytes: UInt64, isPresent: Bool) {
        guard var tally = tallies[Int(id.folder)] else { return }
        tally.summary.change(id, isPresent: isPresent)
        if isPresent {
            tally.bytes &+= bytes
        } else if measuring?.rest.remove(id) == nil {
            tally.bytes -= min(tally.bytes, bytes)
        }
        tallies[Int(id.folder)] = tally
    }

    /// Corrects a tally. It is wrong after a crash, or if another program has changed the folder.
    mutating func listed(_ blobs: [BlobID], in folder: UInt8) {
        let summary = BlobSummary(of: blobs)
        guard summary != tallies[Int(folder)]?.summary else { return }
        tallies[Int(folder)] = Tally(summary: summary, bytes: tallies[Int(folder)]?.bytes ?? 0)
        if measuring?.folder == folder { measuring = nil }
    }

    // MARK: - Measuring

    var isMeasuring: Bool { measuring != nil }

    /// Does nothing if the folder's bytes are known.
    /// - Parameter blobs: all blobs of the folder.
    mutating func beginMeasuring(_ blobs: [BlobID], in folder: UInt8) {
        guard tallies[Int(folder)]?.isMeasured == false else { return }
        tallies[Int(folder)]?.bytes = 0
        measuring = (folder, Set(blobs))
    }

    /// - Returns: the number of blobs that were measured.
    mutating func measure(upTo limit: Int, size: (BlobID) -> UInt64) -> Int {
        guard let folder = measuring?.folder, let blobs = measuring?.rest.sorted().prefix(limit) else { return 0 }
        for blob in blobs { tallies[Int(folder)]?.bytes &+= size(blob) }
        measuring?.rest.subtract(blobs)
        if measuring?.rest.isEmpty == true {
            measuring = nil
            tallies[Int(folder)]?.isMeasured = true
        }
        return blobs.count
    }

    // MARK: - As bytes

    /// The tallies of large folders, as docs/formats/write-ahead-log.md describes them. Empty if there are none.
    var encoded: [UInt8] {
        var writer = ByteWriter()
        for case (let folder, let tally?) in tallies.enumerated() where tally.summary.count > BlobSettings.smallFolder {
            writer.write(UInt8(folder))
            writer.write(UInt32(clamping: tally.summary.count))
            writer.write(tally.summary.sum)
            writer.write(tally.bytes)
            writer.write(tally.isMeasured)
        }
        if !writer.bytes.isEmpty { writer.write(crc32c(writer.bytes)) }
        return writer.take()
    }

    init() {}

    /// Returns nil if the bytes are damaged.
    init?(_ encoded: [UInt8]) {
        let (content, checksum) = (Array(encoded.dropLast(4)), Array(encoded.suffix(4)))
        var expected = ByteWriter()
        expected.write(crc32c(content))
        guard expected.bytes == checksum, (try? content.withUnsafeBytes({ try read($0) })) != nil else { return nil }
    }

    private mutating func read(_ bytes: UnsafeRawBufferPointer) throws(MalformedBytes) {
        var reader = ByteReader(bytes)
        while !reader.isAtEnd {
            let folder = Int(try reader.readByte())
            let summary = BlobSummary(count: Int(try reader.readUInt32()), sum: try reader.readUInt64())
            tallies[folder] = Tally(summary: summary, bytes: try reader.readUInt64(), isMeasured: try reader.readBool())
        }
    }
}

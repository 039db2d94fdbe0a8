/// What a process knows about the log that a database has now.
///
/// Each log has a number in its header, which ties it to one state of the database. The number replaces SQLite's count of checkpoints, which
/// begins at 0 for each connection, and which SQLite never checks.
struct CurrentLog: Sendable {
    /// Distinguishes a number from SQLite's count.
    private static let numberFlag: UInt32 = 1 << 31
    private static let (numberOffset, saltsOffset, frameSaltsOffset) = (12, 16, 8)

    /// 0 if the log has none.
    private(set) var number: UInt32 = 0
    /// The sums of the frames that this process has written. After a lost write, a frame of the log before would pass for the new one.
    var sums = PageSums()
    /// The salts in the file, if they differ from those that SQLite has chosen.
    private var salts: UInt64?

    init() {}

    init(header: UnsafeRawBufferPointer) {
        let field = UInt32(header.bigEndian(at: Self.numberOffset, count: 4))
        number = field & Self.numberFlag == 0 ? 0 : field & ~Self.numberFlag
    }

    /// Puts a number into the header of a new log.
    ///
    /// The checksums of all frames continue that of the header, so it must not change. It is a running sum of words
    /// (https://sqlite.org/fileformat2.html#checksum_algorithm), and stays the same if both random salts lose what the word before them gains.
    init(numbering header: UnsafeMutableRawBufferPointer, _ number: UInt32) {
        guard number > 0 else { return }
        func word(_ offset: Int) -> UInt32 { header.loadUnaligned(fromByteOffset: offset, as: UInt32.self) }
        let field = (number | Self.numberFlag).bigEndian
        let gain = field &- word(Self.numberOffset)
        header.storeBytes(of: field, toByteOffset: Self.numberOffset, as: UInt32.self)
        for offset in [Self.saltsOffset, Self.saltsOffset + 4] {
            header.storeBytes(of: word(offset) &- gain, toByteOffset: offset, as: UInt32.self)
        }
        self.number = number
        salts = header.loadUnaligned(fromByteOffset: Self.saltsOffset, as: UInt64.self)
    }

    /// Each frame repeats the salts of the header, outside of its checksum.
    func correctSalts(inFrameHeader header: UnsafeMutableRawBufferPointer) {
        if let salts { header.storeBytes(of: salts, toByteOffset: Self.frameSaltsOffset, as: UInt64.self) }
    }

    static func isFrame(_ frame: [UInt8], ofLogWith header: [UInt8]) -> Bool {
        frame.dropFirst(frameSaltsOffset).prefix(8) == header.dropFirst(saltsOffset).prefix(8)
    }
}

import Zlib

// PNG files consist of chunks: ISO/IEC 15948, third edition.

extension PictureFile {
    /// Chunks for transparency, colours, and the size of a pixel. Chunks that begin with a capital are the picture itself.
    private static let pngChunks: Set = [
        "tRNS", "cHRM", "gAMA", "iCCP", "sBIT", "sRGB", "cICP", "mDCV", "cLLI", "bKGD", "hIST", "pHYs", "sPLT",
    ]
    private static let animationChunks: Set = ["acTL", "fcTL", "fdAT"]

    static func cleanedPNG(_ file: Bytes, _ orientation: inout UInt8) throws(PictureError) -> [UInt8] {
        var kept = Array(file.bytes.prefix(8))
        var offset = 8
        var pixels = try PNGPixels(file)
        while let length = file.big(offset, 4), let name = file.text(offset + 4, 4) {
            let end = offset + length + 12
            guard end <= file.count else { break }
            var checksum = CRC32()
            checksum.add(file.bytes[(offset + 4)..<(end - 4)])
            let isRight = file.big(end - 4, 4) == Int(checksum.value)
            let isNeeded = name.first?.isUppercase ?? false || animationChunks.contains(name)
            // Browsers show nothing after such a fault.
            guard isRight || !isNeeded else { throw .damaged }
            let data = file.bytes[(offset + 8)..<(end - 4)]
            try pixels.add(name, data)
            if isNeeded || isRight && pngChunks.contains(name) { kept += file.bytes[offset..<end] }
            if name == "eXIf", let exif = orientationOnly(data, &orientation) { kept += pngChunk("eXIf", exif) }
            if name == "IEND" {
                guard pixels.areComplete else { throw .damaged }
                return kept
            }
            offset = end
        }
        throw .damaged
    }

    /// A chunk with its length and its checksum.
    package static func pngChunk(_ name: String, _ data: [UInt8]) -> [UInt8] {
        let named = Array(name.utf8) + data
        return bigEndian(UInt32(data.count)) + named + bigEndian(CRC32(of: named).value)
    }

    package static func bigEndian(_ number: UInt32) -> [UInt8] {
        [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: number >> $0) }
    }
}

/// Some of the pixels of a PNG: the first of them, and the steps between them. Interlaced pictures come in seven passes.
private struct PNGPass {
    var left: Int
    var top: Int
    var across: Int
    var down: Int

    static func all(isInterlaced: Bool) -> [PNGPass] {
        let passes =
            isInterlaced
            ? [
                (0, 0, 8, 8), (4, 0, 8, 8), (0, 4, 4, 8), (2, 0, 4, 4), (0, 2, 2, 4), (1, 0, 2, 2), (0, 1, 1, 2),
            ] : [(0, 0, 1, 1)]
        return passes.map { PNGPass(left: $0.0, top: $0.1, across: $0.2, down: $0.3) }
    }

    /// The unpacked bytes of all passes.
    static func bytes(width: Int, height: Int, bitsPerPixel: Int, isInterlaced: Bool) -> Int {
        all(isInterlaced: isInterlaced).reduce(0) { sum, pass in
            let (across, down) = (pass.columns(of: width), pass.rows(of: height))
            // Each row has a byte for its filter.
            return sum + (across > 0 ? down * ((across * bitsPerPixel + 7) / 8 + 1) : 0)
        }
    }

    func columns(of width: Int) -> Int { (width - left + across - 1) / across }
    func rows(of height: Int) -> Int { (height - top + down - 1) / down }
}

/// Unpacks the pixels of a PNG, and of each frame if it is animated, to see whether all of them are there.
private struct PNGPixels {
    private struct AreComplete: Error {}

    /// The unpacked bytes after which further frames of an animation are not checked. A small file may hold a thousand times its size in each frame,
    /// and would keep a core busy for a minute.
    private static let animationBytes = 256 << 20

    private let bitsPerPixel: Int
    private let isInterlaced: Bool
    private let (width, height): (Int, Int)
    private var animated = 0
    /// Unpacked bytes of this frame that have not come yet.
    private var missing = 0
    private var inflater = Inflater(.zlib)
    private var hasData = false

    var areComplete: Bool { missing <= 0 }

    init(_ file: PictureFile.Bytes) throws(PictureError) {
        guard let depth = file.big(24, 1), let colours = file.big(25, 1), let interlace = file.big(28, 1),
            let channels = [0: 1, 2: 3, 3: 1, 4: 2, 6: 4][colours], [1, 2, 4, 8, 16].contains(depth)
        else { throw .damaged }
        guard let width = file.big(16, 4), let height = file.big(20, 4), width > 0, height > 0,
            width <= ProcessedPicture.pixelLimit, height <= ProcessedPicture.pixelLimit,
            width * height <= ProcessedPicture.pixelLimit
        else { throw .damaged }
        bitsPerPixel = depth * channels
        isInterlaced = interlace == 1
        self.width = width
        self.height = height
        missing = PNGPass.bytes(width: width, height: height, bitsPerPixel: bitsPerPixel, isInterlaced: isInterlaced)
    }

    /// Begins another frame of an animation.
    /// - Parameter control: the data of its `fcTL` chunk.
    private mutating func begin(_ control: ArraySlice<UInt8>) throws(PictureError) {
        let control = PictureFile.Bytes(Array(control))
        // Browsers show no picture with a frame that does not fit into it.
        guard areComplete, let width = control.big(4, 4), let height = control.big(8, 4), width > 0, height > 0,
            let left = control.big(12, 4), let top = control.big(16, 4), left + width <= self.width,
            top + height <= self.height
        else { throw .damaged }
        guard animated < Self.animationBytes else { return }
        missing = PNGPass.bytes(width: width, height: height, bitsPerPixel: bitsPerPixel, isInterlaced: isInterlaced)
        animated += missing
        inflater = Inflater(.zlib)
    }

    mutating func add(_ chunk: String, _ data: ArraySlice<UInt8>) throws(PictureError) {
        switch chunk {
        case "IDAT":
            hasData = true
            try add(data)
        // The frame that the picture itself shows may have such a chunk before it.
        case "fcTL" where hasData: try begin(data)
        case "fdAT": try add(data.dropFirst(4))
        default: break
        }
    }

    private mutating func add(_ packed: ArraySlice<UInt8>) throws(PictureError) {
        guard !areComplete else { return }
        var missing = missing
        let isRight: Bool
        do {
            isRight = try inflater.add(packed) { piece throws(AreComplete) in
                missing -= piece.count
                // A small file may hold a thousand times its size, so stop here.
                if missing <= 0 { throw AreComplete() }
            }
        } catch {
            isRight = true
        }
        guard isRight else { throw .damaged }
        self.missing = missing
    }
}

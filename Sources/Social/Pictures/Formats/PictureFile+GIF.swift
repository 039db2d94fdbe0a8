extension PictureFile {
    /// The extensions that say how often an animation is played. Extensions of other programs are dropped.
    private static let gifApplications = ["NETSCAPE2.0", "ANIMEXTS1.0"]

    static func measureGIF(_ file: Bytes) -> (Int, Int)? {
        file.little(6, 2).flatMap { width in file.little(8, 2).map { (width, $0) } }
    }

    /// The bytes of a palette.
    private static func colourBytes(_ flags: Int) -> Int { flags & 0x80 == 0 ? 0 : 3 << (flags & 7 + 1) }

    /// Drops comments, and everything after the picture.
    /// - Parameter isStill: whether to drop all frames after the first one, too.
    static func cleanedGIF(_ file: Bytes, isStill: Bool = false) throws(PictureError) -> [UInt8] {
        guard let (width, height) = measureGIF(file), let flags = file.big(10, 1), 13 + colourBytes(flags) <= file.count
        else {
            throw .damaged
        }
        // Some programs write frames that are larger than the picture.
        let frameLimit = max(width * height, pixelLimit)
        var offset = 13 + colourBytes(flags)
        var kept = Array(file.bytes[..<offset])
        var (hasFrame, endsWithFrame) = (false, false)
        while let sign = file.big(offset, 1), sign != 0x3b {
            let start = offset
            var (isKept, pixels) = (true, 0)
            switch sign {
            case 0x21:
                switch file.big(offset + 1, 1) {
                // Comments.
                case 0xfe: isKept = false
                case 0xff: isKept = gifApplications.contains(file.text(offset + 3, 11) ?? "")
                // The delay of the next frame always has the same size.
                case 0xf9: guard file.big(offset + 2, 1) == 4, file.big(offset + 7, 1) == 0 else { throw .damaged }
                default: break
                }
                offset += 2
            case 0x2c:
                guard let left = file.little(offset + 1, 2), let top = file.little(offset + 3, 2),
                    let width = file.little(offset + 5, 2), let height = file.little(offset + 7, 2),
                    let flags = file.big(offset + 9, 1), (left + width) * (top + height) <= frameLimit
                else { throw .damaged }
                pixels = width * height
                offset += 11 + colourBytes(flags)
            default: throw .damaged
            }
            let codeSize = file.big(offset - 1, 1) ?? 0
            let data = try gifBlocks(file, &offset)
            guard sign != 0x2c || GIFCodes.make(data, pixels: pixels, codeSize: codeSize) else { throw .damaged }
            if isKept { kept += file.bytes[start..<offset] }
            endsWithFrame = sign == 0x2c
            hasFrame = hasFrame || endsWithFrame
            if isStill, hasFrame { return kept + [0x3b] }
        }
        // Some programs leave out the mark at the end. Then the file must end with a frame, because an extension belongs to the frame after it.
        guard hasFrame, endsWithFrame || offset < file.count else { throw .damaged }
        return kept + [0x3b]
    }

    /// Joins the blocks from `offset` on. Each has its length before it, and the last one has length 0.
    private static func gifBlocks(_ file: Bytes, _ offset: inout Int) throws(PictureError) -> [UInt8] {
        var data: [UInt8] = []
        while true {
            guard let length = file.big(offset, 1), offset + 1 + length <= file.count else { throw .damaged }
            data += file.bytes[(offset + 1)..<(offset + 1 + length)]
            offset += 1 + length
            if length == 0 { return data }
        }
    }
}

/// Counts the pixels in the LZW codes of a GIF.
private enum GIFCodes {
    /// Whether the codes make all pixels of a frame.
    /// - Parameter codeSize: the bits of a colour.
    static func make(_ data: [UInt8], pixels: Int, codeSize: Int) -> Bool {
        guard (1...11).contains(codeSize) else { return false }
        let clear = 1 << codeSize
        // Each code means the former one's pixels and one more.
        var lengths = [Int](repeating: 0, count: 4_096)
        var next = clear + 2
        var width = codeSize + 1
        var former = 0
        var buffer = 0
        var bits = 0
        var missing = pixels
        for (offset, byte) in data.enumerated() {
            buffer |= Int(byte) << bits
            bits += 8
            while bits >= width {
                let code = buffer & (1 << width - 1)
                buffer >>= width
                bits -= width
                let length: Int
                switch code {
                case clear:
                    next = clear + 2
                    width = codeSize + 1
                    former = 0
                    continue
                // Some programs leave out the last pixels, and browsers show the rest. In a damaged file, more data follows.
                case clear + 1: return offset >= data.count - 2
                case ..<clear: length = 1
                case ..<next: length = lengths[code]
                case next where former > 0: length = former + 1
                default: return false
                }
                if former > 0, next < lengths.count {
                    lengths[next] = former + 1
                    next += 1
                    if next == 1 << width, width < 12 { width += 1 }
                }
                former = length
                missing -= length
                if missing <= 0 { return true }
            }
        }
        return pixels == 0
    }
}

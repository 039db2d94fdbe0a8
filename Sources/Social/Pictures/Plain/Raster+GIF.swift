extension Raster {
    /// Reads the first picture of a GIF that `PictureFile` has checked.
    init(gif bytes: [UInt8]) throws(PictureError) {
        let file = PictureFile.Bytes(bytes)
        guard let (width, height) = PictureFile.measureGIF(file), let flags = file.big(10, 1) else { throw .damaged }
        self.init(width: width, height: height, pixels: [UInt8](repeating: 0, count: width * height * 4))
        let colours = PictureFile.colourBytes(flags)
        guard 13 + colours <= bytes.count else { throw .damaged }
        var place = 13 + colours
        var transparent: Int?
        while file.big(place, 1) == 0x21 {
            if file.big(place + 1, 1) == 0xf9, let flags = file.big(place + 3, 1), flags & 1 == 1 {
                transparent = file.big(place + 6, 1)
            }
            place += 2
            _ = try PictureFile.gifBlocks(file, &place)
        }
        try draw(file, place, Array(bytes[13..<(13 + colours)]), transparent)
    }

    /// Draws the frame whose description begins at `place`.
    private mutating func draw(
        _ file: PictureFile.Bytes, _ place: Int, _ usual: [UInt8], _ transparent: Int?
    ) throws(PictureError) {
        guard file.big(place, 1) == 0x2c, let left = file.little(place + 1, 2), let top = file.little(place + 3, 2),
            let width = file.little(place + 5, 2), let height = file.little(place + 7, 2),
            let flags = file.big(place + 9, 1), width > 0
        else { throw .damaged }
        let start = place + 10
        var place = start + PictureFile.colourBytes(flags)
        guard let codeSize = file.big(place, 1), (1...11).contains(codeSize) else { throw .damaged }
        let palette = place > start ? Array(file.bytes[start..<place]) : usual
        place += 1
        let numbers = Self.unpack(try PictureFile.gifBlocks(file, &place), width * height, codeSize)
        // Interlaced pictures have every eighth row first.
        let rows =
            flags & 0x40 == 0
            ? Array(0..<height)
            : [(0, 8), (4, 8), (2, 4), (1, 2)].flatMap { Array(stride(from: $0, to: height, by: $1)) }
        for (index, number) in numbers.enumerated() {
            let (x, y) = (left + index % width, top + rows[index / width])
            let colour = 3 * Int(number)
            guard x < self.width, y < self.height, Int(number) != transparent, colour + 2 < palette.count else {
                continue
            }
            let place = 4 * (y * self.width + x)
            for part in 0..<3 { pixels[place + part] = palette[colour + part] }
            pixels[place + 3] = 255
        }
    }

    /// Unpacks the LZW codes of a frame, up to `count` pixels.
    private static func unpack(_ data: [UInt8], _ count: Int, _ codeSize: Int) -> [UInt8] {
        let clear = 1 << codeSize
        var pixels: [UInt8] = []
        // What a code means is in `pixels` already: the former code's pixels, and the one after them.
        var meanings = [Range<Int>](repeating: 0..<0, count: 4_096)
        var (next, width) = (clear + 2, codeSize + 1)
        var former: Int?
        var (buffer, bits) = (0, 0)
        for byte in data {
            buffer |= Int(byte) << bits
            bits += 8
            while bits >= width {
                let code = buffer & (1 << width - 1)
                buffer >>= width
                bits -= width
                if code == clear {
                    (next, width, former) = (clear + 2, codeSize + 1, nil)
                    continue
                }
                let start = pixels.count
                if code < clear {
                    pixels.append(UInt8(truncatingIfNeeded: code))
                } else if code > clear + 1, code < next {
                    for place in meanings[code] { pixels.append(pixels[place]) }
                } else if code == next, let former {
                    for place in former..<start { pixels.append(pixels[place]) }
                    pixels.append(pixels[former])
                } else {
                    return pixels
                }
                if let former, next < meanings.count {
                    meanings[next] = former..<(start + 1)
                    next += 1
                    if next == 1 << width, width < 12 { width += 1 }
                }
                former = start
                if pixels.count >= count { return Array(pixels.prefix(count)) }
            }
        }
        return pixels
    }
}

import Zlib

extension Raster {
    /// Reads a PNG that `PictureFile` has checked.
    init(png bytes: [UInt8]) throws(PictureError) {
        self = try PNGReader(bytes).raster()
    }

    /// The picture as a PNG. Each row has the differences to the row above, which are easy to pack.
    var png: [UInt8] {
        var rows: [UInt8] = []
        rows.reserveCapacity(height * (width * 4 + 1))
        for start in stride(from: 0, to: pixels.count, by: width * 4) {
            rows.append(2)
            for place in start..<(start + width * 4) {
                rows.append(pixels[place] &- (start > 0 ? pixels[place - width * 4] : 0))
            }
        }
        let size = PictureFile.bigEndian(UInt32(width)) + PictureFile.bigEndian(UInt32(height))
        return [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a]
            + PictureFile.pngChunk("IHDR", size + [8, 6, 0, 0, 0]) + PictureFile.pngChunk("IDAT", deflated(rows))
            + PictureFile.pngChunk("IEND", [])
    }
}

/// Unpacks the pixels of a PNG, and of an animated one those of its first picture (ISO/IEC 15948).
private struct PNGReader {
    private let width: Int
    private let height: Int
    /// The bits of each number.
    private let depth: Int
    private let hasPalette: Bool
    private let hasColours: Bool
    /// The numbers of a pixel.
    private let channels: Int
    private let isInterlaced: Bool
    private var palette: [UInt8] = []
    private var transparency: [UInt8] = []
    private var orientation: UInt8 = 1
    /// The rows as they are packed, each after its filter.
    private var data: [UInt8] = []

    init(_ bytes: [UInt8]) throws(PictureError) {
        let file = PictureFile.Bytes(bytes)
        guard let width = file.big(16, 4), let height = file.big(20, 4), let depth = file.big(24, 1),
            let colours = file.big(25, 1), let interlace = file.big(28, 1),
            let channels = [0: 1, 2: 3, 3: 1, 4: 2, 6: 4][colours], [1, 2, 4, 8, 16].contains(depth)
        else { throw .damaged }
        (self.width, self.height, self.depth, self.channels) = (width, height, depth, channels)
        (hasPalette, hasColours, isInterlaced) = (colours == 3, [2, 6].contains(colours), interlace == 1)
        var place = 8
        var rows = Rows(
            count: PNGPass.bytes(
                width: width, height: height, bitsPerPixel: depth * channels, isInterlaced: isInterlaced))
        while let length = file.big(place, 4), let name = file.text(place + 4, 4), name != "IEND" {
            guard place + length + 12 <= file.count else { throw .damaged }
            let chunk = bytes[(place + 8)..<(place + 8 + length)]
            switch name {
            case "PLTE": palette = Array(chunk)
            case "tRNS": transparency = Array(chunk)
            case "eXIf": _ = PictureFile.orientationOnly(chunk, &orientation)
            case "IDAT": try rows.add(chunk)
            default: break
            }
            place += length + 12
        }
        data = rows.data
    }

    /// Unpacks the rows, and nothing after them: a small file may hold a thousand times its size.
    private struct Rows {
        private struct AreComplete: Error {}

        let count: Int
        private let inflater = Inflater(.zlib)
        private(set) var data: [UInt8] = []

        init(count: Int) {
            self.count = count
            data.reserveCapacity(count + 1 << 16)
        }

        mutating func add(_ packed: ArraySlice<UInt8>) throws(PictureError) {
            guard data.count < count else { return }
            do {
                let isRight = try inflater.add(packed) { piece throws(AreComplete) in
                    data += piece
                    if data.count >= count { throw AreComplete() }
                }
                if !isRight { throw PictureError.damaged }
            } catch is AreComplete {
            } catch {
                throw .damaged
            }
        }
    }

    func raster() throws(PictureError) -> Raster {
        var raster = Raster(width: width, height: height, pixels: [UInt8](repeating: 0, count: width * height * 4))
        raster.orientation = orientation
        var place = 0
        for pass in PNGPass.all(isInterlaced: isInterlaced) where pass.columns(of: width) > 0 {
            let columns = pass.columns(of: width)
            let length = (columns * channels * depth + 7) / 8
            var former = [UInt8](repeating: 0, count: length)
            for row in 0..<pass.rows(of: height) {
                guard place + length < data.count else { throw .damaged }
                var bytes = Array(data[(place + 1)...(place + length)])
                try restore(&bytes, data[place], below: former)
                let start = (pass.top + row * pass.down) * width + pass.left
                for column in 0..<columns {
                    let (colour, place) = (pixel(bytes, column), 4 * (start + column * pass.across))
                    for part in 0..<4 { raster.pixels[place + part] = colour[part] }
                }
                former = bytes
                place += length + 1
            }
        }
        return raster
    }

    /// Undoes the filter of a row: its bytes are differences to their neighbours.
    private func restore(_ row: inout [UInt8], _ filter: UInt8, below former: [UInt8]) throws(PictureError) {
        let step = max(1, channels * depth / 8)
        guard filter <= 4 else { throw .damaged }
        if filter == 0 { return }
        for place in row.indices {
            let (left, above) = (place < step ? 0 : Int(row[place - step]), Int(former[place]))
            let guess: Int
            switch filter {
            case 1: guess = left
            case 2: guess = above
            case 3: guess = (left + above) / 2
            default:
                // The neighbour that is closest to `left + above - corner`.
                let corner = place < step ? 0 : Int(former[place - step])
                let (toLeft, toAbove) = (abs(above - corner), abs(left - corner))
                let toCorner = abs(left + above - 2 * corner)
                guess = toLeft <= toAbove && toLeft <= toCorner ? left : toAbove <= toCorner ? above : corner
            }
            row[place] &+= UInt8(guess)
        }
    }

    private func pixel(_ row: [UInt8], _ column: Int) -> SIMD4<UInt8> {
        let first = column * channels
        if hasPalette {
            let number = number(row, first)
            guard 3 * number + 2 < palette.count else { return SIMD4(0, 0, 0, 255) }
            let opacity = number < transparency.count ? transparency[number] : 255
            return SIMD4(palette[3 * number], palette[3 * number + 1], palette[3 * number + 2], opacity)
        }
        let red = byte(row, first)
        let (green, blue) = hasColours ? (byte(row, first + 1), byte(row, first + 2)) : (red, red)
        if channels % 2 == 0 { return SIMD4(red, green, blue, byte(row, first + channels - 1)) }
        return SIMD4(red, green, blue, isTransparent(row, first) ? 0 : 255)
    }

    /// Whether the pixel has the one colour that cannot be seen.
    private func isTransparent(_ row: [UInt8], _ first: Int) -> Bool {
        transparency.count >= 2 * channels
            && (0..<channels).allSatisfy { part in
                number(row, first + part) == Int(transparency[2 * part]) << 8 | Int(transparency[2 * part + 1])
            }
    }

    private func number(_ row: [UInt8], _ index: Int) -> Int {
        switch depth {
        case 8: return Int(row[index])
        case 16: return Int(row[2 * index]) << 8 | Int(row[2 * index + 1])
        default:
            let bit = index * depth
            return Int(row[bit / 8]) >> (8 - depth - bit % 8) & (1 << depth - 1)
        }
    }

    private func byte(_ row: [UInt8], _ index: Int) -> UInt8 {
        let number = number(row, index)
        return UInt8(depth == 16 ? number >> 8 : depth == 8 ? number : number * 255 / (1 << depth - 1))
    }
}

extension Raster {
    /// The picture as a JPEG without transparency.
    /// - quality: from 1 to 100, as libraries count it.
    func jpeg(quality: Int) -> [UInt8] {
        var writer = JPEGWriter(self, quality)
        return writer.file()
    }
}

/// Writes a JPEG with the usual codes (ITU T.81, annex F), and with a quarter of the samples for differences in colour.
private struct JPEGWriter {
    private static let brightness: [Int] = [
        16, 11, 10, 16, 24, 40, 51, 61, 12, 12, 14, 19, 26, 58, 60, 55, 14, 13, 16, 24, 40, 57, 69, 56, 14, 17, 22, 29,
        51, 87, 80, 62, 18, 22, 37, 56, 68, 109, 103, 77, 24, 35, 55, 64, 81, 104, 113, 92, 49, 64, 78, 87, 103, 121,
        120, 101, 72, 92, 95, 98, 112, 100, 103, 99,
    ]
    /// The corner of the table for differences in colour. All other numbers are 99.
    private static let colour: [Int] = [17, 18, 24, 47, 18, 21, 26, 66, 24, 26, 56, 99, 47, 66, 99, 99]

    private let raster: Raster
    /// The steps for brightness and for colours, by their places in a block.
    private let steps: [[Int]]
    private let waves = JPEGOrder.waves(8)
    private let words = JPEGBits.Code.usual.mapValues(\.words)
    private var bytes: [UInt8] = []
    private var (buffer, bits) = (0, 0)
    /// The first numbers of the blocks before.
    private var former = [0, 0, 0]

    init(_ raster: Raster, _ quality: Int) {
        self.raster = raster
        let scale = quality < 50 ? 5_000 / quality : 200 - 2 * quality
        var colour = [Int](repeating: 99, count: 64)
        for (index, step) in Self.colour.enumerated() { colour[index / 4 * 8 + index % 4] = step }
        steps = [Self.brightness, colour].map { table in
            table.map { step in max(1, min(255, (step * scale + 50) / 100)) }
        }
    }

    mutating func file() -> [UInt8] {
        bytes = [0xff, 0xd8]
        add(0xe0, Array("JFIF\0".utf8) + [1, 1, 0, 0, 1, 0, 1, 0, 0])
        if !raster.profile.isEmpty { add(0xe2, Array("ICC_PROFILE\0".utf8) + [1, 1] + raster.profile) }
        for (name, table) in steps.enumerated() {
            add(0xdb, [UInt8(name)] + JPEGOrder.places.map { UInt8(table[$0]) })
        }
        let size = [raster.height, raster.width].flatMap { [UInt8($0 >> 8), UInt8($0 & 0xff)] }
        add(0xc0, [8] + size + [3, 1, 0x22, 0, 2, 0x11, 1, 3, 0x11, 1])
        for (name, code) in JPEGBits.Code.usual.sorted(by: { $0.key < $1.key }) {
            add(0xc4, [name] + code.counts.map { UInt8($0) } + code.symbols)
        }
        add(0xda, [3, 1, 0, 2, 0x11, 3, 0x11, 0, 63, 0])
        for top in stride(from: 0, to: raster.height, by: 16) {
            for left in stride(from: 0, to: raster.width, by: 16) { writeUnit(left, top) }
        }
        if bits > 0 { write((1 << (8 - bits) - 1, 8 - bits)) }
        return bytes + [0xff, 0xd9]
    }

    private mutating func add(_ marker: UInt8, _ segment: [UInt8]) {
        let length = segment.count + 2
        bytes += [0xff, marker, UInt8(length >> 8), UInt8(length & 0xff)] + segment
    }

    /// Writes 16 by 16 pixels: four blocks of brightness, and one for each difference.
    private mutating func writeUnit(_ left: Int, _ top: Int) {
        var blocks = [[Float]](repeating: [Float](repeating: 0, count: 64), count: 6)
        for y in 0..<16 {
            for x in 0..<16 {
                // What is outside looks like the edge.
                let (row, column) = (min(top + y, raster.height - 1), min(left + x, raster.width - 1))
                let place = 4 * (row * raster.width + column)
                let (red, green) = (Float(raster.pixels[place]), Float(raster.pixels[place + 1]))
                let blue = Float(raster.pixels[place + 2])
                let light = 0.299 * red + 0.587 * green + 0.114 * blue
                blocks[y / 8 * 2 + x / 8][y % 8 * 8 + x % 8] = light - 128
                let quarter = y / 2 * 8 + x / 2
                blocks[4][quarter] += (blue - light) / 1.772 / 4
                blocks[5][quarter] += (red - light) / 1.402 / 4
            }
        }
        for (index, block) in blocks.enumerated() { write(block, max(0, index - 3)) }
    }

    /// - component: 0 for brightness, 1 and 2 for colours.
    private mutating func write(_ block: [Float], _ component: Int) {
        let table = min(component, 1)
        let numbers = transformed(block, steps[table])
        let difference = numbers[0] - former[component]
        former[component] = numbers[0]
        let (first, others) = (words[UInt8(table)] ?? [:], words[UInt8(0x10 | table)] ?? [:])
        write(difference, after: 0, first)
        var zeros = 0
        for number in numbers.dropFirst() {
            if number == 0 {
                zeros += 1
                continue
            }
            while zeros > 15 {
                write(others[0xf0])
                zeros -= 16
            }
            write(number, after: zeros, others)
            zeros = 0
        }
        if zeros > 0 { write(others[0]) }
    }

    /// The waves of a block in the order of the file.
    private func transformed(_ block: [Float], _ steps: [Int]) -> [Int] {
        var half = [Float](repeating: 0, count: 64)
        for place in 0..<64 {
            let (row, wave) = (place / 8, place % 8)
            for x in 0..<8 { half[place] += waves[8 * x + wave] * block[8 * row + x] }
        }
        return JPEGOrder.places.map { place in
            var sum: Float = 0
            for y in 0..<8 { sum += waves[8 * y + place / 8] * half[8 * y + place % 8] }
            return Int((sum / Float(steps[place])).rounded())
        }
    }

    /// Writes a number with its size, and how many zeros come before it.
    private mutating func write(_ number: Int, after zeros: Int, _ words: [UInt8: JPEGBits.Code.Word]) {
        let size = Int.bitWidth - number.magnitude.leadingZeroBitCount
        write(words[UInt8(zeros << 4 | size)])
        write((number < 0 ? number + 1 << size - 1 : number, size))
    }

    private mutating func write(_ word: JPEGBits.Code.Word?) {
        guard let word else { return }
        buffer = buffer << word.length | word.bits
        bits += word.length
        while bits >= 8 {
            bits -= 8
            let byte = UInt8(truncatingIfNeeded: buffer >> bits)
            // A 0 tells the byte 0xff from a marker.
            bytes += byte == 0xff ? [byte, 0] : [byte]
        }
        buffer &= 1 << bits - 1
    }
}

extension JPEGBits.Code {
    typealias Word = (bits: Int, length: Int)

    /// The word of each symbol.
    fileprivate var words: [UInt8: Word] {
        var words: [UInt8: Word] = [:]
        var (word, index) = (0, 0)
        for (length, count) in zip(1..., counts) {
            for symbol in symbols[index..<(index + count)] {
                words[symbol] = (word, length)
                word += 1
            }
            index += count
            word <<= 1
        }
        return words
    }
}

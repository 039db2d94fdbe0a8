/// Reads the compressed data of a JPEG, up to the next marker (ITU T.81, F.2.2). A photo has a hundred million bits, so it reads many at once.
struct JPEGBits {
    /// A Huffman code: how many symbols have 1 to 16 bits, and the symbols in this order (ITU T.81, B.2.4.2).
    struct Code {
        /// The length of short words. Nearly all words in a picture are short.
        fileprivate static let shortBits = 9

        private(set) var counts: [Int] = []
        private(set) var symbols: [UInt8] = []
        /// For all bits that may come next: the length and the symbol of a short word, with 8 bits for each, or 0 if the word is longer.
        fileprivate private(set) var short = [UInt16](repeating: 0, count: 1 << shortBits)

        /// A code without symbols.
        init() {}

        /// - Returns: nil if there are more symbols than words. The word of ones is never used.
        init?(_ counts: [Int], _ symbols: [UInt8]) {
            var free = 1
            for count in counts {
                free = 2 * free - count
                guard free > 0 else { return nil }
            }
            guard symbols.count <= 256 else { return nil }
            self.counts = counts
            self.symbols = symbols
            var (index, place) = (0, 0)
            for (length, count) in zip(1...Self.shortBits, counts) {
                for symbol in symbols[index..<(index + count)] {
                    let next = place + short.count >> length
                    for same in place..<next { short[same] = UInt16(length) << 8 | UInt16(symbol) }
                    place = next
                }
                index += count
            }
        }

        /// The codes in a segment by their names: from 0 on those for first coefficients, and from 0x10 on those for the others.
        static func all(in segment: [UInt8]) throws(PictureError) -> [UInt8: Code] {
            var codes: [UInt8: Code] = [:]
            var place = 0
            while place < segment.count {
                let symbols = place + 17
                guard symbols <= segment.count, segment[place] & 0b1110_1100 == 0 else { throw .damaged }
                let counts = segment[(place + 1)..<symbols].map(Int.init)
                let end = symbols + counts.reduce(0, +)
                guard end <= segment.count, let code = Code(counts, Array(segment[symbols..<end])),
                    // The first coefficient has at most 15 bits.
                    segment[place] >= 0x10 || code.symbols.allSatisfy({ $0 < 16 })
                else { throw .damaged }
                codes[segment[place]] = code
                place = end
            }
            return codes
        }
    }

    private let bytes: [UInt8]
    /// The next byte to load.
    private var place: Int
    /// The loaded bits that were not read yet, from the highest one on, and their number.
    private var buffer: UInt64 = 0
    private var left = 0

    init(_ bytes: [UInt8], from place: Int) {
        self.bytes = bytes
        self.place = place
    }

    mutating func skip(_ count: Int) throws(PictureError) {
        var count = count
        while count > left {
            count -= left
            buffer = 0
            left = 0
            load()
            guard left > 0 else { throw .damaged }
        }
        buffer <<= count
        left -= count
    }

    /// - Parameter bits: at most 16.
    mutating func number(bits: Int) throws(PictureError) -> Int {
        if left < bits { load() }
        let number = Int(buffer >> (64 - bits))
        try skip(bits)
        return number
    }

    mutating func symbol(_ code: Code) throws(PictureError) -> Int {
        if left < Code.shortBits { load() }
        let short = Int(code.short[Int(buffer >> (64 - Code.shortBits))])
        if short > 0 {
            try skip(short >> 8)
            return short & 0xff
        }
        // Words of one length follow one another, and the first of them follows from those that are shorter.
        var word = 0
        var first = 0
        var index = 0
        for length in code.counts.indices {
            let count = code.counts[length]
            word |= try number(bits: 1)
            if word - first < count { return Int(code.symbols[index + word - first]) }
            index += count
            first = (first + count) << 1
            word <<= 1
        }
        throw .damaged
    }

    /// Goes on after the next restart marker.
    mutating func restart() throws(PictureError) {
        while place + 1 < bytes.count, bytes[place] != 0xff || bytes[place + 1] == 0 || bytes[place + 1] == 0xff {
            place += 1
        }
        guard place + 1 < bytes.count, (0xd0...0xd7).contains(bytes[place + 1]) else { throw .damaged }
        place = place + 2
        buffer = 0
        left = 0
    }

    /// Loads as many bytes as fit, but nothing after the next marker.
    private mutating func load() {
        while left <= 56, place < bytes.count {
            let byte = bytes[place]
            var next = place + 1
            if byte == 0xff {
                // 0xff is data if a 0 follows, perhaps after padding. Otherwise it begins a marker.
                while next < bytes.count, bytes[next] == 0xff { next += 1 }
                guard next < bytes.count, bytes[next] == 0 else { return }
                next += 1
            }
            buffer |= UInt64(byte) << (56 - left)
            left += 8
            place = next
        }
    }
}

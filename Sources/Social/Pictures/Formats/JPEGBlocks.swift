/// Follows the compressed data of a JPEG from block to block, to find out whether all pixels are there. Nothing else in the file tells this, and
/// decoders fill up missing pixels with grey. It is quick, because it computes no colours (ITU T.81, annexes B, F and G).
struct JPEGBlocks {
    /// Most pictures have up to ten scans. The limit is for the time: a scan of few bytes may cover all blocks.
    private static let scanLimit = 100

    private struct Component {
        /// Its samples across and down, in relation to those of other components.
        var across: Int
        var down: Int
        var quantization: UInt8
        var hasBegun = false
        /// The coefficients that have come completely, with a bit for each.
        var finished: UInt64 = 0
        /// For each block, the coefficients that are not 0. Later scans of a progressive picture send more bits of these.
        var known: [UInt64] = []
    }

    /// A component in a scan.
    private struct Part {
        var id: UInt8
        /// The names of its codes, with 4 bits for each.
        var codes: UInt8
    }

    /// The coefficients in a scan, from `first` to `last`.
    private struct Band {
        var first: Int
        var last: Int
        /// Whether earlier scans have sent the higher bits.
        var isRefined: Bool
        var isFinal: Bool
    }

    private var codes: [UInt8: JPEGBits.Code] = [:]
    private var quantizations: Set<UInt8> = []
    private var components: [UInt8: Component] = [:]
    private var width = 0
    private var height = 0
    private var isProgressive = false
    /// Units between two restart markers; 0 if there are none.
    private var restartInterval = 0
    private var scans = 0

    /// Whether there are pixels of all colours, perhaps blurred ones.
    var haveBegun: Bool { !components.isEmpty && components.values.allSatisfy(\.hasBegun) }
    /// Whether nothing more can come.
    var areFinished: Bool { !components.isEmpty && components.values.allSatisfy { $0.finished == .max } }

    /// Whether the marker begins the description of a picture, of which there are many kinds.
    static func isFrame(_ marker: UInt8) -> Bool {
        (0xc0...0xcf).contains(marker) && ![0xc4, 0xc8, 0xcc].contains(marker)
    }

    /// - Parameter offset: the segment with its marker, and for a scan with its data.
    mutating func read(_ marker: UInt8, _ file: PictureFile.Bytes, _ offset: Range<Int>) throws(PictureError) {
        let start = offset.lowerBound + 4
        let end = offset.lowerBound + 2 + (file.big(offset.lowerBound + 2, 2) ?? 0)
        switch marker {
        case 0xc4: codes.merge(try JPEGBits.Code.all(in: Array(file.bytes[start..<end]))) { $1 }
        case 0xdb: try addQuantizations(Array(file.bytes[start..<end]))
        case 0xda: try follow(Array(file.bytes[start..<end]), JPEGBits(file.bytes, from: end))
        case 0xdd:
            guard end == start + 2, let interval = file.big(start, 2) else { throw .damaged }
            restartInterval = interval
        case _ where Self.isFrame(marker): try begin(marker, Array(file.bytes[start..<end]))
        default: break
        }
    }

    private mutating func addQuantizations(_ segment: [UInt8]) throws(PictureError) {
        var offset = 0
        while offset < segment.count {
            quantizations.insert(segment[offset] & 15)
            // 64 numbers with one or two bytes.
            offset += segment[offset] < 16 ? 65 : 129
        }
        guard offset == segment.count else { throw .damaged }
    }

    private mutating func begin(_ marker: UInt8, _ segment: [UInt8]) throws(PictureError) {
        // Browsers show neither other kinds nor more than 8 bits for each colour.
        guard marker <= 0xc2, segment.first == 8 else { throw .unreadable }
        let file = PictureFile.Bytes(segment)
        guard components.isEmpty, let height = file.big(1, 2), let width = file.big(3, 2), let count = file.big(5, 1),
            (1...4).contains(count), segment.count == 6 + 3 * count
        else { throw .damaged }
        isProgressive = marker == 0xc2
        self.width = width
        self.height = height
        for offset in stride(from: 6, to: segment.count, by: 3) {
            let (across, down) = (Int(segment[offset + 1] >> 4), Int(segment[offset + 1] & 15))
            guard (1...4).contains(across), (1...4).contains(down) else { throw .damaged }
            components[segment[offset]] = Component(across: across, down: down, quantization: segment[offset + 2])
        }
    }

    // MARK: - Scans

    private mutating func follow(_ segment: [UInt8], _ bits: JPEGBits) throws(PictureError) {
        scans += 1
        guard scans <= Self.scanLimit, let count = segment.first.map(Int.init), (1...4).contains(count),
            segment.count == 4 + 2 * count
        else { throw .damaged }
        let parts = stride(from: 1, to: 1 + 2 * count, by: 2).map { Part(id: segment[$0], codes: segment[$0 + 1]) }
        for part in parts {
            guard let component = components[part.id], quantizations.contains(component.quantization) else {
                throw .damaged
            }
        }
        let band = try band(segment.suffix(3), count)
        if band.first > 0 {
            try followBand(band, parts[0].id, code(0x10 | parts[0].codes & 15), bits)
        } else {
            try followBlocks(band, parts, bits)
        }
        for part in parts {
            if band.first == 0 { components[part.id]?.hasBegun = true }
            if band.isFinal { components[part.id]?.finished |= Self.mask(band.first, band.last) }
        }
    }

    private func band(_ bytes: ArraySlice<UInt8>, _ components: Int) throws(PictureError) -> Band {
        guard isProgressive else { return Band(first: 0, last: 63, isRefined: false, isFinal: true) }
        let numbers = bytes.map(Int.init)
        let first = numbers[0]
        let last = numbers[1]
        let former = numbers[2] >> 4
        let lowest = numbers[2] & 15
        // The first coefficient comes by itself, and the others for one component at a time.
        guard first <= last, last <= 63, first > 0 ? components == 1 : last == 0, lowest <= 13,
            former == 0 || former == lowest + 1
        else { throw .damaged }
        return Band(first: first, last: last, isRefined: former > 0, isFinal: lowest == 0)
    }

    private func code(_ name: UInt8) throws(PictureError) -> JPEGBits.Code {
        guard let code = codes[name] ?? (isProgressive ? nil : JPEGBits.Code.usual[name]) else { throw .damaged }
        return code
    }

    private static func mask(_ first: Int, _ last: Int) -> UInt64 {
        first > last ? 0 : UInt64.max >> (63 - last) & UInt64.max << first
    }

    /// The blocks of a component that comes alone.
    private func blocks(of component: Component) -> Int {
        func samples(_ length: Int, _ share: Int, _ maximum: Int) -> Int { (length * share + maximum - 1) / maximum }
        let (across, down) = maximum
        return (samples(width, component.across, across) + 7) / 8 * ((samples(height, component.down, down) + 7) / 8)
    }

    private var maximum: (across: Int, down: Int) {
        (components.values.map(\.across).max() ?? 1, components.values.map(\.down).max() ?? 1)
    }

    /// Follows a scan with whole blocks, or with the first coefficient of each.
    private func followBlocks(_ band: Band, _ parts: [Part], _ bits: JPEGBits) throws(PictureError) {
        var bits = bits
        var unit: [(first: JPEGBits.Code, others: JPEGBits.Code)] = []
        let none = JPEGBits.Code()
        for part in parts {
            guard let component = components[part.id] else { throw .damaged }
            let first = band.isRefined ? none : try code(part.codes >> 4)
            let others = band.last > 0 ? try code(0x10 | part.codes & 15) : none
            let count = parts.count == 1 ? 1 : component.across * component.down
            unit += Array(repeating: (first, others), count: count)
        }
        guard unit.count <= 10 else { throw .damaged }
        let (across, down) = maximum
        let units =
            if parts.count == 1, let component = components[parts[0].id] {
                blocks(of: component)
            } else {
                (width + 8 * across - 1) / (8 * across) * ((height + 8 * down - 1) / (8 * down))
            }
        for offset in 0..<units {
            if restartInterval > 0, offset > 0, offset % restartInterval == 0 { try bits.restart() }
            for codes in unit {
                if band.isRefined {
                    try bits.skip(1)
                } else {
                    try bits.skip(try bits.symbol(codes.first) & 15)
                    if band.last > 0 { try Self.skipCoefficients(&bits, codes.others) }
                }
            }
        }
    }

    /// Skips all coefficients of a block but the first one.
    private static func skipCoefficients(_ bits: inout JPEGBits, _ code: JPEGBits.Code) throws(PictureError) {
        var offset = 1
        while offset < 64 {
            let symbol = try bits.symbol(code)
            let (zeros, size) = (symbol >> 4, symbol & 15)
            // The rest of the block is 0.
            if size == 0, zeros < 15 { return }
            offset += zeros + 1
            try bits.skip(size)
        }
        guard offset == 64 else { throw .damaged }
    }

    /// Follows a scan of a progressive picture with some coefficients of one component.
    private mutating func followBand(
        _ band: Band, _ id: UInt8, _ code: JPEGBits.Code, _ bits: JPEGBits
    ) throws(PictureError) {
        guard let component = components[id] else { throw .damaged }
        var (bits, known) = (bits, component.known)
        if known.isEmpty { known = [UInt64](repeating: 0, count: blocks(of: component)) }
        // The number of following blocks without new coefficients.
        var emptyBlocks = 0
        for offset in known.indices {
            if restartInterval > 0, offset > 0, offset % restartInterval == 0 {
                try bits.restart()
                emptyBlocks = 0
            }
            if band.isRefined {
                try Self.refine(&known[offset], band, code, &bits, &emptyBlocks)
            } else if emptyBlocks > 0 {
                emptyBlocks -= 1
            } else {
                try Self.begin(&known[offset], band, code, &bits, &emptyBlocks)
            }
        }
        components[id]?.known = known
    }

    private static func begin(
        _ known: inout UInt64, _ band: Band, _ code: JPEGBits.Code, _ bits: inout JPEGBits, _ emptyBlocks: inout Int
    ) throws(PictureError) {
        var offset = band.first
        while offset <= band.last {
            let symbol = try bits.symbol(code)
            let (zeros, size) = (symbol >> 4, symbol & 15)
            if size == 0, zeros < 15 {
                emptyBlocks = try 1 << zeros - 1 + bits.number(bits: zeros)
                return
            }
            offset += zeros
            if size > 0 {
                guard offset <= band.last else { throw .damaged }
                known |= 1 << offset
                try bits.skip(size)
            }
            offset += 1
        }
    }

    /// Skips another bit of each coefficient that is known, and notes those that are new.
    private static func refine(
        _ known: inout UInt64, _ band: Band, _ code: JPEGBits.Code, _ bits: inout JPEGBits, _ emptyBlocks: inout Int
    ) throws(PictureError) {
        let old = known
        var offset = band.first
        while emptyBlocks == 0, offset <= band.last {
            let symbol = try bits.symbol(code)
            var (zeros, size) = (symbol >> 4, symbol & 15)
            if size == 0, zeros < 15 {
                emptyBlocks = try 1 << zeros + bits.number(bits: zeros)
                break
            }
            // The sign of a new coefficient.
            if size > 0 { try bits.skip(1) }
            while offset <= band.last, old >> offset & 1 == 1 || zeros > 0 {
                if old >> offset & 1 == 1 { try bits.skip(1) } else { zeros -= 1 }
                offset += 1
            }
            if size > 0 {
                guard offset <= band.last else { throw .damaged }
                known |= 1 << offset
            }
            offset += 1
        }
        if emptyBlocks > 0 {
            try bits.skip((old & mask(offset, band.last)).nonzeroBitCount)
            emptyBlocks -= 1
        }
    }
}

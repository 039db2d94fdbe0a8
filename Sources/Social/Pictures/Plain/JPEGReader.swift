extension Raster {
    /// Reads a JPEG that `PictureFile` has checked.
    /// - scale: how many times smaller the picture may become. Computing fewer pixels takes less time.
    init(jpeg bytes: [UInt8], scale: Double) throws(PictureError) {
        self = try JPEGReader(bytes).raster(scale: scale)
    }
}

/// Computes the colours of a JPEG (ITU T.81, annexes A, F and G). `JPEGBlocks` only follows the same data.
private struct JPEGReader {
    /// The places of a block's numbers: the row and the column of each.
    private static let order: [(row: Int, column: Int)] = JPEGOrder.places.map { ($0 / 8, $0 % 8) }

    private struct Component {
        var id: UInt8
        /// Its samples across and down, in relation to those of other components.
        var across: Int
        var down: Int
        var quantization: UInt8
        /// The blocks in a row and in a column if the component comes alone.
        var columns = 0
        var rows = 0
        /// The blocks in each row of `numbers`.
        var stride = 0
        /// 64 numbers for each block, in the order in which they come.
        var numbers: [Int16] = []
        var steps: [Float] = []
    }

    /// Samples, of which each block has `across` by `down`.
    private struct Plane {
        var across: Int
        var down: Int
        var width: Int
        var samples: [UInt8]
    }

    private var codes: [UInt8: JPEGBits.Code] = JPEGBits.Code.usual
    private var quantizations: [UInt8: [Float]] = [:]
    private var components: [Component] = []
    private var (width, height) = (0, 0)
    private var isProgressive = false
    private var restartInterval = 0
    /// How Adobe's programs have coded the colours.
    private var transform: UInt8?
    private var orientation: UInt8 = 1
    private var profile: [UInt8] = []

    private var across: Int { components.map(\.across).max() ?? 1 }
    private var down: Int { components.map(\.down).max() ?? 1 }

    init(_ bytes: [UInt8]) throws(PictureError) {
        let file = PictureFile.Bytes(bytes)
        try PictureFile.forEachSegment(file) { marker, place throws(PictureError) in
            let end = place.lowerBound + 2 + (file.big(place.lowerBound + 2, 2) ?? 0)
            let segment = Array(bytes[(place.lowerBound + 4)..<end])
            switch marker {
            case 0xc0...0xc2: try begin(segment, isProgressive: marker == 0xc2)
            case 0xc4: codes.merge(try JPEGBits.Code.all(in: segment)) { $1 }
            case 0xda: try read(segment, JPEGBits(bytes, from: end))
            case 0xdb: addQuantizations(segment)
            case 0xdd: restartInterval = file.big(place.lowerBound + 4, 2) ?? 0
            case 0xe1: _ = PictureFile.orientationOnly(segment.dropFirst(6), &orientation)
            case 0xe2: addProfile(segment)
            case 0xee where segment.count > 11: transform = segment[11]
            default: break
            }
            return true
        }
        guard !components.isEmpty, components.allSatisfy({ !$0.steps.isEmpty }) else { throw .damaged }
    }

    private mutating func addQuantizations(_ segment: [UInt8]) {
        var place = 0
        while place < segment.count {
            let (name, size) = (segment[place] & 15, segment[place] < 16 ? 1 : 2)
            let numbers = segment[(place + 1)...].prefix(64 * size)
            quantizations[name] = stride(from: numbers.startIndex, to: numbers.endIndex, by: size).map {
                Float(numbers[$0..<min($0 + size, numbers.endIndex)].reduce(0) { $0 << 8 | Int($1) })
            }
            place += 1 + 64 * size
        }
    }

    /// Keeps a profile for red, green and blue. Large ones would weigh more than the picture.
    private mutating func addProfile(_ segment: [UInt8]) {
        let isWhole = segment.count < 4_096 && segment.dropFirst(12).prefix(2).elementsEqual([1, 1])
        if isWhole, segment.dropFirst(30).prefix(4).elementsEqual("RGB ".utf8) {
            profile = Array(segment.dropFirst(14))
        }
    }

    private mutating func begin(_ segment: [UInt8], isProgressive: Bool) throws(PictureError) {
        let file = PictureFile.Bytes(segment)
        guard components.isEmpty, let height = file.big(1, 2), let width = file.big(3, 2), let count = file.big(5, 1),
            width > 0, height > 0, segment.count == 6 + 3 * count
        else { throw .damaged }
        (self.width, self.height, self.isProgressive) = (width, height, isProgressive)
        for place in stride(from: 6, to: segment.count, by: 3) {
            let (across, down) = (Int(segment[place + 1] >> 4), Int(segment[place + 1] & 15))
            components.append(
                Component(id: segment[place], across: across, down: down, quantization: segment[place + 2]))
        }
        let (across, down) = (across, down)
        for index in components.indices {
            let component = components[index]
            components[index].columns = Self.blocks((width * component.across + across - 1) / across)
            components[index].rows = Self.blocks((height * component.down + down - 1) / down)
            components[index].stride = units.columns * component.across
            components[index].numbers = [Int16](
                repeating: 0, count: 64 * units.columns * component.across * units.rows * component.down)
        }
    }

    private static func blocks(_ samples: Int) -> Int { (samples + 7) / 8 }

    /// The units of a scan in which several components come together.
    private var units: (columns: Int, rows: Int) {
        ((width + 8 * across - 1) / (8 * across), (height + 8 * down - 1) / (8 * down))
    }

    // MARK: - Scans

    /// A component in a scan, with its codes.
    private struct Part {
        var index: Int
        var across: Int
        var down: Int
        var codes: JPEGScan.Codes
    }

    private mutating func read(_ segment: [UInt8], _ start: JPEGBits) throws(PictureError) {
        guard let count = segment.first.map(Int.init), count > 0, segment.count == 4 + 2 * count else { throw .damaged }
        var parts: [Part] = []
        for place in stride(from: 1, to: 1 + 2 * count, by: 2) {
            guard let index = components.firstIndex(where: { $0.id == segment[place] }),
                let steps = quantizations[components[index].quantization], steps.count == 64
            else { throw .damaged }
            if components[index].steps.isEmpty { components[index].steps = steps }
            let names = segment[place + 1]
            parts.append(
                Part(
                    index: index, across: count == 1 ? 1 : components[index].across,
                    down: count == 1 ? 1 : components[index].down,
                    codes: JPEGScan.Codes(
                        first: codes[names >> 4] ?? JPEGBits.Code(), others: codes[0x10 | names & 15] ?? JPEGBits.Code()
                    )
                ))
        }
        var scan = JPEGScan(bits: start)
        if isProgressive {
            let numbers = segment.suffix(3).map(Int.init)
            (scan.first, scan.last) = (numbers[0], numbers[1])
            (scan.isRefined, scan.lowest) = (numbers[2] >> 4 > 0, numbers[2] & 15)
        }
        let first = parts[0].index
        let (columns, rows) = count == 1 ? (components[first].columns, components[first].rows) : units
        try read(scan, parts, columns, rows)
    }

    private mutating func read(
        _ scan: JPEGScan, _ parts: [Part], _ columns: Int, _ rows: Int
    ) throws(PictureError) {
        var (scan, parts) = (scan, parts)
        for unit in 0..<(columns * rows) {
            if restartInterval > 0, unit > 0, unit % restartInterval == 0 {
                try scan.restart()
                for part in parts.indices { parts[part].codes.former = 0 }
            }
            let (row, column) = (unit / columns, unit % columns)
            for part in parts.indices {
                let (index, across, down) = (parts[part].index, parts[part].across, parts[part].down)
                for block in 0..<(across * down) {
                    let line = (row * down + block / across) * components[index].stride
                    let place = 64 * (line + column * across + block % across)
                    try scan.read(&components[index].numbers, place, &parts[part].codes)
                }
            }
        }
    }

    // MARK: - Colours

    func raster(scale: Double) -> Raster {
        // The samples that are left of eight.
        let size = [1, 2, 4].first { Double($0) * scale >= 8 } ?? 8
        let planes = components.map { plane($0, size) }
        let (width, height) = (max(1, width * size / 8), max(1, height * size / 8))
        var raster = Raster(width: width, height: height, pixels: [UInt8](repeating: 255, count: width * height * 4))
        (raster.orientation, raster.profile) = (orientation, profile)
        // For each component, the sample of each column.
        let columns = zip(components, planes).map { component, plane in
            (0..<width).map { $0 * component.across * plane.across / (across * size) }
        }
        let hasDifferences = hasDifferences
        var place = 0
        for row in 0..<height {
            let lines = zip(components, planes).map { component, plane in
                row * component.down * plane.down / (down * size) * plane.width
            }
            for column in 0..<width {
                var colour = SIMD4<Float>.zero
                for index in planes.indices {
                    colour[index] = Float(planes[index].samples[lines[index] + columns[index][column]])
                }
                let shown = shown(colour, hasDifferences)
                for part in 0..<3 { raster.pixels[place + part] = UInt8(max(0, min(255, shown[part].rounded()))) }
                place += 4
            }
        }
        return raster
    }

    /// Whether the colours are brightness, and differences to blue and red.
    private var hasDifferences: Bool {
        switch components.count {
        case 3: transform.map { $0 != 0 } ?? !components.map(\.id).elementsEqual("RGB".utf8)
        case 4: transform == 2
        default: false
        }
    }

    private func shown(_ colour: SIMD4<Float>, _ hasDifferences: Bool) -> SIMD4<Float> {
        if components.count < 3 { return SIMD4(repeating: colour.x) }
        var shown = colour
        if hasDifferences {
            let (blue, red) = (colour.y - 128, colour.z - 128)
            shown.x = colour.x + 1.402 * red
            shown.y = colour.x - 0.344_136 * blue - 0.714_136 * red
            shown.z = colour.x + 1.772 * blue
        }
        if components.count < 4 { return shown }
        // The colours of printers, which Adobe's programs write the other way round.
        if transform != nil { return shown * (colour.w / 255) }
        return (SIMD4(repeating: 255) - shown) * (1 - colour.w / 255)
    }

    private func plane(_ component: Component, _ size: Int) -> Plane {
        // Components with fewer samples lose none of them.
        let wide = max(1, min(8, size * across / component.across))
        let tall = max(1, min(8, size * down / component.down))
        let (waves, columnWaves) = (JPEGOrder.waves(tall), JPEGOrder.waves(wide))
        let width = component.stride * wide
        let blocks = component.numbers.count / 64
        var samples = [UInt8](repeating: 0, count: blocks * wide * tall)
        var (block, half) = ([Float](repeating: 0, count: 64), [Float](repeating: 0, count: 64))
        for number in 0..<blocks {
            for index in 0..<64 {
                let (row, column) = Self.order[index]
                block[8 * row + column] = Float(component.numbers[64 * number + index]) * component.steps[index]
            }
            for row in 0..<tall {
                for x in 0..<wide {
                    var sum: Float = 0
                    for column in 0..<wide { sum += columnWaves[8 * x + column] * block[8 * row + column] }
                    half[8 * row + x] = sum
                }
            }
            let corner = number / component.stride * tall * width + number % component.stride * wide
            for y in 0..<tall {
                for x in 0..<wide {
                    var sum: Float = 128.5
                    for row in 0..<tall { sum += waves[8 * y + row] * half[8 * row + x] }
                    samples[corner + y * width + x] = UInt8(max(0, min(255, sum)))
                }
            }
        }
        return Plane(across: wide, down: tall, width: width, samples: samples)
    }
}

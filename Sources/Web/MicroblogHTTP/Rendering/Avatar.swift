import HTMLTemplates

/// The avatar of people who chose none: speckles that depend only on the name, and the name's first character.
package enum Avatar {
    /// The properties that differ from name to name. The picture is 40 units high.
    struct Look {
        /// The hue of the ground. Each possible hue is dark enough for the pale letter: the contrast is at least 4.5 to 1.
        var hue: Int
        /// The radius is in tenths of a unit.
        var speckles: [(x: Int, y: Int, radius: Int)] = []

        init(of name: String, width: Int = 40) {
            var state = Self.hash(name)
            func next(_ range: Int) -> Int {
                // SplitMix64, so that similar names look different.
                state &+= 0x9e37_79b9_7f4a_7c15
                var mixed = (state ^ (state >> 30)) &* 0xbf58_476d_1ce4_e5b9
                mixed = (mixed ^ (mixed >> 27)) &* 0x94d0_49bb_1331_11eb
                return Int((mixed ^ (mixed >> 31)) % UInt64(range))
            }
            hue = 150 + next(170)
            for _ in 0..<(9 * width / 40) { speckles.append((3 + next(width - 6), 3 + next(34), 6 + next(8))) }
        }

        /// FNV-1a.
        private static func hash(_ name: String) -> UInt64 {
            name.utf8.reduce(0xcbf2_9ce4_8422_2325) { ($0 ^ UInt64($1)) &* 0x100_0000_01b3 }
        }
    }

    /// The picture as SVG within a page.
    package static func svg(for name: String) -> HTML {
        let look = Look(of: name)
        let speckles: [HTML] = look.speckles.map {
            "<circle cx=\"\($0.x)\" cy=\"\($0.y)\" r=\"\($0.radius / 10).\($0.radius % 10)\"/>"
        }
        let letter = String(name.prefix(1)).uppercased()
        return """
            <svg class="avatar" viewBox="0 0 40 40" aria-hidden="true" focusable="false">\
            <circle cx="20" cy="20" r="20" fill="hsl(\(look.hue),38%,27%)"/>\
            <g fill="hsl(\(look.hue),45%,62%)">\(speckles.joined())</g>\
            <circle cx="20" cy="20" r="11" fill="hsl(\(look.hue),38%,27%)"/>\
            <text x="20" y="25.5" text-anchor="middle" font-size="16" font-weight="600" fill="#f6f1e4">\(letter)</text></svg>
            """
    }

    // MARK: - For apps, which know no SVG

    /// The picture as a PNG file of 240 by 240 pixels. The whole square is painted, because apps crop it as they like.
    package static func png(for name: String) -> [UInt8] {
        let look = Look(of: name)
        var drawing = SoftDrawing(width: 40, height: 40)
        for speckle in look.speckles { drawing.add(speckle) }
        drawing.clear(x: 20, y: 20, radius: 11)
        for stroke in LetterStroke.strokes(of: name.uppercased().first) { drawing.add(stroke, x: 20, y: 20) }
        return file(drawing, look.hue)
    }

    /// The header picture of people who chose none: the same speckles, 720 by 240 pixels.
    package static func header(for name: String) -> [UInt8] {
        let look = Look(of: name, width: 120)
        var drawing = SoftDrawing(width: 120, height: 40)
        for speckle in look.speckles { drawing.add(speckle) }
        return file(drawing, look.hue)
    }

    private static func file(_ drawing: SoftDrawing, _ hue: Int) -> [UInt8] {
        let ground = colour(hue, 0.38, 0.27)
        let palette = drawing.palette(ground: ground, speckles: colour(hue, 0.45, 0.62), letter: [0xf6, 0xf1, 0xe4])
        return PalettePNG.file(drawing.pixels, width: drawing.width, palette)
    }

    /// Converts colours to RGB as `hsl()` of CSS does.
    private static func colour(_ hue: Int, _ saturation: Double, _ lightness: Double) -> [Double] {
        [0, 8, 4].map { offset in
            let place = (Double(offset) + Double(hue) / 30).truncatingRemainder(dividingBy: 12)
            return 255
                * (lightness - saturation * min(lightness, 1 - lightness) * max(-1, min(place - 3, 9 - place, 1)))
        }
    }
}

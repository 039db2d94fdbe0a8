import BlogText
import Foundation
import Localization

/// An sRGB colour. It holds only numbers, so its text is safe in a stylesheet.
package struct Colour: Equatable, Sendable {
    /// `0xRRGGBB`.
    package let number: Int

    package init(_ number: Int) { self.number = number & 0xff_ffff }

    /// Reads `#rrggbb` or `#rgb`. The `#` is optional, because it begins a comment in shells.
    package init(parsing text: String) throws(BlogError) {
        let digits = text.trimmed.trimmingPrefix("#")
        let long = digits.count == 3 ? digits.map { "\($0)\($0)" }.joined() : String(digits)
        guard long.utf8.count == 6, long.allSatisfy(\.isHexDigit), let number = Int(long, radix: 16) else {
            throw BlogError(.invalid, "A colour has six hexadecimal digits, such as #0b5c66.")
        }
        self.init(number)
    }

    package var text: String { "#" + String(number | 1 << 24, radix: 16).dropFirst() }

    /// Red, green and blue, from 0 to 1.
    private var channels: [Double] { [16, 8, 0].map { Double(number >> $0 & 0xff) / 255 } }

    private init(channels: [Double]) { self.init(channels.reduce(0) { $0 << 8 | Int((min(1, $1) * 255).rounded()) }) }

    /// The relative luminance of WCAG 2, on which contrast depends.
    private var luminance: Double {
        let linear: [Double] = channels.map { $0 <= 0.04045 ? $0 / 12.92 : pow(($0 + 0.055) / 1.055, 2.4) }
        return zip(linear, [0.2126, 0.7152, 0.0722]).map(*).reduce(0, +)
    }

    /// - Parameter share: the other colour's share, from 0 to 1.
    func mixed(with other: Colour, _ share: Double) -> Colour {
        Colour(channels: zip(channels, other.channels).map { (own: Double, new: Double) in own + (new - own) * share })
    }

    /// The nearest shade with at most this luminance.
    func darkened(to limit: Double) -> Colour { approaching(Colour(0)) { $0.luminance <= limit } }

    /// The nearest tint with at least this luminance.
    func lightened(to limit: Double) -> Colour {
        // White alone would turn a dark colour grey, so the colour first gains brightness of its own.
        let brightest = max(channels.max() ?? 1, 0.01)
        let vivid = Colour(channels: channels.map { $0 / brightest }).mixed(with: Colour(0xffffff), 0.3)
        return approaching(vivid) { $0.luminance >= limit }.approaching(Colour(0xffffff)) { $0.luminance >= limit }
    }

    private func approaching(_ end: Colour, until isEnough: (Colour) -> Bool) -> Colour {
        (0..<50).lazy.map { mixed(with: end, Double($0) / 50) }.first(where: isEnough) ?? end
    }
}

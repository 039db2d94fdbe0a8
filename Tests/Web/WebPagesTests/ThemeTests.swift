import Foundation
import Microblog
import MicroblogHTTP
import Testing

@Suite("Themes from an accent colour")
struct ThemeTests {
    /// The colours of each `:root` rule: first the light ones, then the dark ones.
    private func palettes(_ style: String) -> [[Substring: Int]] {
        style.split(separator: #/:root(?::not\(\.light\))?\{/#, omittingEmptySubsequences: false).dropFirst().map {
            rule in
            rule.prefix { $0 != "}" }.split(separator: ";").reduce(into: [:]) { colours, line in
                let halves = line.split(separator: ":")
                colours[halves[0].dropFirst(2)] = Int(halves[1].dropFirst(), radix: 16)
            }
        }
    }

    private func contrast(_ one: Int, _ other: Int) -> Double {
        func light(_ colour: Int) -> Double {
            func part(_ shift: Int) -> Double {
                let value = Double(colour >> shift & 255) / 255
                return value > 0.04045 ? pow((value + 0.055) / 1.055, 2.4) : value / 12.92
            }
            return 0.2126 * part(16) + 0.7152 * part(8) + 0.0722 * part(0) + 0.05
        }
        return max(light(one) / light(other), light(other) / light(one))
    }

    @Test("have the contrast of WCAG 2 AA, whatever the colour")
    func readable() throws {
        var seed: UInt64 = 61
        let random = (0..<600).map { _ in
            seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
            return String(format: "#%06x", Int(seed >> 40))
        }
        var pairs: [(Substring, Substring, Double)] = [("accent-ink", "accent", 4.5), ("accent", "warn-wash", 4.5)]
        for back: Substring in ["paper", "sheet", "accent-wash"] {
            for text: Substring in ["ink", "soft", "accent", "warn", "good", "like"] { pairs.append((text, back, 4.5)) }
            pairs.append(("edge", back, 3))
        }
        let usual = palettes(Asset.style)
        for accent in ["000", "fff", "f00", "0f0", "00f", "ff0", "0ff", "f0f", "777", "000001"] + random {
            let own = palettes(Theme(accent: try Colour(parsing: accent)).style)
            for scheme in 0...1 {
                let colours = usual[scheme].merging(own[scheme]) { $1 }
                for (front, back, least) in pairs {
                    let ratio = contrast(try #require(colours[front]), try #require(colours[back]))
                    try #require(ratio >= least, "\(accent), scheme \(scheme): \(front) on \(back)")
                }
            }
        }
    }

    @Test(
        "take nothing but a colour",
        arguments: ["", "red", "#12345", "+12345", "#123456}", "ａｂ", "#fff;x:url(/)", "</style>"])
    func onlyColours(text: String) { #expect(throws: BlogError.self) { try Colour(parsing: text) } }
}

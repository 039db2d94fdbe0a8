import Base64Coding
import Sodium

/// The light and dark colours that follow from a site's accent colour. The bounds on luminance keep the contrast of all text at 4.5 to 1 or more.
package struct Theme: Equatable, Sendable {
    /// The values for the variables of `starling.css`.
    package struct Palette: Equatable, Sendable {
        package var accent, accentInk, wash, paper, sheet, line: Colour

        fileprivate var declarations: String {
            "{--accent:\(accent.text);--accent-ink:\(accentInk.text);--accent-wash:\(wash.text);"
                + "--paper:\(paper.text);--sheet:\(sheet.text);--line:\(line.text)}"
        }
    }

    package static let defaultAccent = Colour(0x0b5c66)

    /// The colour that the admin chose.
    package let accent: Colour
    package let light, dark: Palette
    /// The rules that every page contains after `starling.css`.
    package let style: String
    /// The digest of `style`, for the content security policy.
    package let digest: String

    package init(accent: Colour) {
        let (day, night) = (accent.darkened(to: 0.125), accent.lightened(to: 0.38))
        let (white, black) = (Colour(0xffffff), Colour(0x101215))
        self.accent = accent
        light = Palette(
            accent: day, accentInk: white, wash: white.mixed(with: accent, 0.12).lightened(to: 0.83),
            paper: Colour(0xfcfbf9).mixed(with: accent, 0.02), sheet: white,
            line: Colour(0xe6e4e0).mixed(with: day, 0.07))
        dark = Palette(
            accent: night, accentInk: night.darkened(to: 0.008),
            wash: black.mixed(with: night, 0.14).darkened(to: 0.022),
            paper: black.mixed(with: night, 0.02), sheet: Colour(0x181b1f).mixed(with: night, 0.03),
            line: Colour(0x2a2e34).mixed(with: night, 0.05))
        style =
            ":root\(light.declarations)@media (prefers-color-scheme:dark){:root:not(.light)\(dark.declarations)}"
            + ":root.dark\(dark.declarations)"
            + ".brand svg .body{fill:var(--accent)}.brand svg .wing{fill:var(--edge)}"
        digest = Base64.encode(SHA256.hash(Array(style.utf8)))
    }
}

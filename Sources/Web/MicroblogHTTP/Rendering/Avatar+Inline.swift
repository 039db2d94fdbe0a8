import Glibc
import HTMLTemplates

extension Avatar {
    /// The same picture as `png`, as a part of a page. A visitor's first page needs no further requests for it.
    package static func inline(for name: String) -> HTML {
        let look = Look(of: name)
        let dots = look.speckles.filter { speckle in
            // The letter and the edge of the circle leave no space for the other speckles.
            (11.0...19.0).contains(hypot(Double(speckle.x - 20), Double(speckle.y - 20)))
        }.map { "M\($0.x) \($0.y)h0" }
        let letter = name.uppercased().first.flatMap { letters[$0] } ?? ""
        return """
            <svg class="avatar" viewBox="0 0 40 40" aria-hidden="true" fill="none" stroke-linecap="round">\
            <circle cx="20" cy="20" r="20" fill="hsl(\(look.hue),38%,27%)"/>\
            <path stroke="hsl(\(look.hue),45%,62%)" stroke-width="2" d="\(dots.joined())"/>\
            <path stroke="#f6f1e4" stroke-width="2.3" d="\(letter)"/></svg>
            """
    }

    /// The letters of user names as paths.
    private static let letters = Dictionary(
        uniqueKeysWithValues: "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_".map { letter in
            (letter, LetterStroke.strokes(of: letter).map(\.path).joined())
        })
}

extension LetterStroke {
    /// The stroke in SVG's language, in the middle of a picture of 40 by 40 units.
    fileprivate var path: String {
        func point(_ x: Double, _ y: Double) -> String {
            "\(Self.text(20 + x * Self.size)) \(Self.text(20 + y * Self.size))"
        }
        switch self {
        case .line(let x1, let y1, let x2, let y2): return "M\(point(x1, y1))L\(point(x2, y2))"
        case .arc(let x, let y, let radius, let from, let to):
            func end(_ degrees: Double) -> String {
                point(x + radius * cos(degrees * .pi / 180), y + radius * sin(degrees * .pi / 180))
            }
            // An arc that ends where it begins would not be drawn, so draw each in two halves.
            let size = Self.text(radius * Self.size)
            let arcs = [(from + to) / 2, to].map { "A\(size) \(size) 0 0 1 \(end($0))" }
            return "M\(end(from))\(arcs.joined())"
        }
    }

    /// The number with at most one decimal place.
    private static func text(_ number: Double) -> String {
        let tenths = Int((number * 10).rounded())
        return tenths.isMultiple(of: 10) ? "\(tenths / 10)" : "\(Double(tenths) / 10)"
    }
}

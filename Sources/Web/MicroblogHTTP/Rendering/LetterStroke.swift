import Glibc

/// A part of a letter: a line or an arc. Avatars show characters of user names, so no other letters are needed.
enum LetterStroke {
    case line(x1: Double, y1: Double, x2: Double, y2: Double)
    /// The angles are in degrees, clockwise from the right.
    case arc(x: Double, y: Double, radius: Double, from: Double, to: Double)

    /// Letters are 10 units high and up to 10 wide, with (0, 0) in the middle. They are drawn larger by this factor.
    static let size = 1.35
    private static let halfWidth = 0.85
    static let reach = 8.5

    /// Four numbers are a line, five an arc.
    private static let letters = """
        A -3.6 5 0 -5 / 0 -5 3.6 5 / -2.4 1.8 2.4 1.8
        B -2.8 -5 -2.8 5 / -2.8 -5 0.4 -5 / 0.4 -2.6 2.4 -90 90 / -2.8 -0.2 0.4 -0.2 / 0.4 2.4 2.6 -90 90 / -2.8 5 0.4 5
        C 0 -1.6 3.4 180 325 / -3.4 -1.6 -3.4 1.6 / 0 1.6 3.4 35 180
        D -3 -5 -3 5 / -3 -5 -0.2 -5 / -0.2 -1.6 3.4 -90 0 / 3.2 -1.6 3.2 1.6 / -0.2 1.6 3.4 0 90 / -3 5 -0.2 5
        E -2.8 -5 -2.8 5 / -2.8 -5 3 -5 / -2.8 0 2.2 0 / -2.8 5 3 5
        F -2.6 -5 -2.6 5 / -2.6 -5 3 -5 / -2.6 0 2.2 0
        G 0 -1.6 3.4 180 325 / -3.4 -1.6 -3.4 1.6 / 0 1.6 3.4 0 180 / 3.4 1.6 3.4 0.4 / 3.4 0.4 0.6 0.4
        H -3.2 -5 -3.2 5 / 3.2 -5 3.2 5 / -3.2 0 3.2 0
        I 0 -5 0 5
        J 2.2 -5 2.2 2.2 / -0.6 2.2 2.8 0 165
        K -3 -5 -3 5 / 3.2 -5 -3 1.2 / -0.6 -1.2 3.4 5
        L -2.4 -5 -2.4 5 / -2.4 5 3 5
        M -4 5 -4 -5 / -4 -5 0 1.8 / 0 1.8 4 -5 / 4 -5 4 5
        N -3.2 5 -3.2 -5 / -3.2 -5 3.2 5 / 3.2 5 3.2 -5
        O 0 -1.6 3.4 180 360 / -3.4 -1.6 -3.4 1.6 / 3.4 -1.6 3.4 1.6 / 0 1.6 3.4 0 180
        P -2.8 -5 -2.8 5 / -2.8 -5 0.5 -5 / 0.5 -2.3 2.7 -90 90 / 0.5 0.4 -2.8 0.4
        Q 0 -1.6 3.4 180 360 / -3.4 -1.6 -3.4 1.6 / 3.4 -1.6 3.4 1.6 / 0 1.6 3.4 0 180 / 0.8 2.2 3.6 5.4
        R -2.8 -5 -2.8 5 / -2.8 -5 0.5 -5 / 0.5 -2.3 2.7 -90 90 / 0.5 0.4 -2.8 0.4 / 0.2 0.4 3.3 5
        S -0.5 -2.5 2.5 90 270 / -0.5 -5 0.6 -5 / 0.6 -2.5 2.5 -90 -25 / -0.5 0 0.5 0 / 0.5 2.5 2.5 -90 90 / 0.5 5 -0.6 5 / -0.6 2.5 2.5 90 155
        T -3.6 -5 3.6 -5 / 0 -5 0 5
        U -3.3 -5 -3.3 1.7 / 0 1.7 3.3 0 180 / 3.3 1.7 3.3 -5
        V -3.6 -5 0 5 / 0 5 3.6 -5
        W -5 -5 -2.6 5 / -2.6 5 0 -3.4 / 0 -3.4 2.6 5 / 2.6 5 5 -5
        X -3.3 -5 3.3 5 / 3.3 -5 -3.3 5
        Y -3.5 -5 0 0.3 / 3.5 -5 0 0.3 / 0 0.3 0 5
        Z -3.1 -5 3.1 -5 / 3.1 -5 -3.1 5 / -3.1 5 3.1 5
        0 0 -2.1 2.9 180 360 / -2.9 -2.1 -2.9 2.1 / 2.9 -2.1 2.9 2.1 / 0 2.1 2.9 0 180
        1 -2 -2.8 0.6 -5 / 0.6 -5 0.6 5
        2 0 -2.1 2.9 190 395 / 2.38 -0.44 -3 5 / -3 5 3.1 5
        3 0 -2.5 2.5 205 450 / 0 2.5 2.5 -90 155
        4 1.4 5 1.4 -5 / 1.4 -5 -3.5 2.2 / -3.5 2.2 3.3 2.2
        5 2.6 -5 -2.1 -5 / -2.1 -5 -2.4 -0.17 / -0.1 1.9 3.1 222 505
        6 0 1.9 3.1 0 360 / -2.75 0.45 0.9 -5
        7 -3 -5 3.1 -5 / 3.1 -5 -1 5
        8 0 -2.6 2.4 0 360 / 0 2.4 2.6 0 360
        9 0 -1.9 3.1 0 360 / 2.75 -0.45 -0.9 5
        _ -3.4 5 3.4 5
        """

    static func strokes(of letter: Character?) -> [LetterStroke] {
        guard let letter, let line = letters.split(separator: "\n").first(where: { $0.first == letter }) else {
            return []
        }
        return line.dropFirst(2).split(separator: "/").compactMap { part in
            let numbers = part.split(separator: " ").compactMap { Double($0) }
            switch numbers.count {
            case 4: return .line(x1: numbers[0], y1: numbers[1], x2: numbers[2], y2: numbers[3])
            case 5: return .arc(x: numbers[0], y: numbers[1], radius: numbers[2], from: numbers[3], to: numbers[4])
            default: return nil
            }
        }
    }

    /// The distance from a point to the edge of the stroke. It is negative within the stroke.
    func distance(_ x: Double, _ y: Double) -> Double {
        (toMiddle(x / Self.size, y / Self.size) - Self.halfWidth) * Self.size
    }

    private func toMiddle(_ x: Double, _ y: Double) -> Double {
        switch self {
        case .line(let x1, let y1, let x2, let y2):
            let (dx, dy) = (x2 - x1, y2 - y1)
            let along = min(max(((x - x1) * dx + (y - y1) * dy) / (dx * dx + dy * dy), 0), 1)
            return hypot(x - x1 - along * dx, y - y1 - along * dy)
        case .arc(let middleX, let middleY, let radius, let from, let to):
            let angle = atan2(y - middleY, x - middleX) * 180 / .pi
            let turned = (angle - from + 720).truncatingRemainder(dividingBy: 360)
            if turned <= to - from { return abs(hypot(x - middleX, y - middleY) - radius) }
            return [from, to].map { end in
                let end = end * .pi / 180
                return hypot(x - middleX - radius * cos(end), y - middleY - radius * sin(end))
            }.min() ?? 0
        }
    }
}

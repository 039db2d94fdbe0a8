/// The characters that HTML can write by their names or numbers, as in `&eacute;` and `&#233;`.
enum HTMLEntities {
    /// Old pages number the characters from 128 to 159 as Windows does. In Unicode, these are control characters.
    private static let windows = Array(
        "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8D}Ž\u{8F}\u{90}‘’“”•–—˜™š›œ\u{9D}žŸ".unicodeScalars)

    /// - Parameter name: the part between `&` and `;`.
    static func character(_ name: Substring) -> String? {
        // Nearly all entities in remote posts are these.
        if name == "amp" { return "&" }
        if name == "quot" { return "\"" }
        guard name.hasPrefix("#") else { return HTMLEntityNames.characters(named: name) }
        let digits = name.dropFirst()
        let number = digits.lowercased().hasPrefix("x") ? UInt32(digits.dropFirst(), radix: 16) : UInt32(digits)
        guard let number else { return nil }
        let scalar = (128..<160).contains(number) ? windows[Int(number) - 128] : Unicode.Scalar(number)
        return scalar.map { String($0) }
    }
}

import Foundation
import TupleSpace

/// Decides which spellings are the same topic, or the same user's name.
package enum Spelling {
    /// The key that all spellings of a name have in common. It ignores case, wide and joined letters, invisible characters (Unicode's
    /// NFKC_Casefold), and the dot on an i, which Turkish capitals have. It keeps accents.
    ///
    /// Rights are stored under this key. Never let it ignore more, or two topics with different rights would become one.
    package static func key(_ name: String) -> String {
        if name.utf8.allSatisfy({ $0 < 0x80 }) { return CaseFolding.fold(name) }
        let seen = name.unicodeScalars.filter { !$0.properties.isDefaultIgnorableCodePoint }
        let plain = String(String.UnicodeScalarView(seen)).precomposedStringWithCompatibilityMapping
        // The change to capitals turns ß into ss, and ı into i. ẞ is a capital itself, so it must become ß first.
        let folded = CaseFolding.fold(plain.lowercased().uppercased().lowercased())
        var key = String.UnicodeScalarView()
        for scalar in folded.unicodeScalars where scalar != "\u{307}" || key.last != "i" { key.append(scalar) }
        return key.isEmpty ? CaseFolding.fold(name) : String(key)
    }

    /// The form under which readers find a name: #lodz also lists #Łódź. Topics with different rights can have the same one.
    package static func loose(_ name: String) -> String {
        if name.utf8.allSatisfy({ $0 < 0x80 }) { return name.lowercased() }
        let letters = Folding.loose(name)
        return letters.isEmpty ? name : String(composing: letters)
    }

    /// The names under which the rights of a topic are stored: the name as it is written, and the forms that policies look up for other
    /// spellings. Policies know only `CaseFolding`, whose results never change.
    package static func all(ofTopic name: String) -> [String] {
        var spellings: [String] = []
        for spelling in [name, CaseFolding.fold(name), key(name)]
        where !spellings.contains(where: { $0.utf8.elementsEqual(spelling.utf8) }) { spellings.append(spelling) }
        return spellings
    }

    /// The spelling that a person wrote, and not one of the forms that `all(ofTopic:)` adds.
    package static func written(_ spellings: [String]) -> String? {
        func rank(_ name: String) -> Int {
            [CaseFolding.fold(name), key(name)].count { $0.utf8.elementsEqual(name.utf8) }
        }
        return spellings.min { (rank($0), $0) < (rank($1), $1) }
    }
}

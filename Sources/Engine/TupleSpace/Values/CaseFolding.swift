// This gives access to the standard library's decomposition, which Foundation uses in the same way.
@_spi(_Unicode) import Swift

/// Makes names comparable that differ only in capitals, or in the encoding of the same letters.
///
/// Replicated results depend on it, so it must be the same in every version. Characters that are newer than this Unicode version stay as they are.
public enum CaseFolding {
    private static let unicodeVersion = (major: 15, minor: 0)

    /// The folded form, which is the same for all spellings of a name.
    public static func fold(_ text: String) -> String {
        if text.utf8.allSatisfy({ $0 < 0x80 }) { return text.lowercased() }
        var folded = String.UnicodeScalarView()
        var known = String.UnicodeScalarView()
        for scalar in text.unicodeScalars {
            if let age = scalar.properties.age, age <= unicodeVersion {
                known.append(scalar)
            } else {
                // Normalisation must not reorder characters across an unknown one.
                fold(String(known), into: &folded)
                known = String.UnicodeScalarView()
                folded.append(scalar)
            }
        }
        fold(String(known), into: &folded)
        return String(folded)
    }

    private static func fold(_ known: String, into folded: inout String.UnicodeScalarView) {
        for scalar in known._nfd {
            // The Greek sigma has another form at the end of a word.
            if scalar == "\u{3C2}" {
                folded.append("\u{3C3}")
            } else {
                folded.append(contentsOf: scalar.properties.lowercaseMapping.unicodeScalars)
            }
        }
    }
}

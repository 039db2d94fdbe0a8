import Storage

/// Finds the words of posts that begin with the last word of a search.
///
/// For a beginning of more than three letters, FTS5 first merges the lists of all posts with such words, even if only the newest are wanted. For whole
/// words it reads only these. With a common word in a million posts, that takes 13 ms and 0.1 ms.
extension SQLiteDatabase {
    /// With more words than these, the search is left to FTS5.
    static let maximumCompletions = 24
    /// The bytes of the longest word.
    private static let longestCompletion = 256

    /// - Parameter beginning: one of `SearchWords.terms`.
    /// - Returns: all words in the index that begin with this one. Nil if they are too many or too long, or if FTS5 is as fast by itself.
    func completions(of beginning: String) throws(StorageError) -> [String]? {
        guard beginning.unicodeScalars.count > 3, !beginning.utf8.contains(UInt8(ascii: " ")) else { return nil }
        var found: [String] = []
        for table in try searchParts().map(\.table) {
            var least = beginning
            while let word = try rows("SELECT term FROM \(table)_words WHERE term >= ? LIMIT 1", .text(least)).first?[
                0],
                word.utf8.starts(with: beginning.utf8)
            {
                // FTS5 cuts very long words, even within a character. The loop would find a cut word for ever.
                guard word.utf8.count <= Self.longestCompletion else { return nil }
                if !found.contains(where: { $0.utf8.elementsEqual(word.utf8) }) { found.append(word) }
                guard found.count <= Self.maximumCompletions else { return nil }
                least = word + "\u{1}"
            }
        }
        return found
    }
}

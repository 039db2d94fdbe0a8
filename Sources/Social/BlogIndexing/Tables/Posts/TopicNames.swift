import BlogText
import TupleSpace

/// The names of the topics in a `TopicTable`. A topic is spelled as in its oldest remaining post, so that all servers agree, whenever they have
/// built their index.
///
/// Most posts use the topic's *usual* spelling, which is the first one that this index met. Only the other spellings are stored by post.
final class TopicNames: StoredGroup {
    /// All three kinds of rows share a table. Another table would change the file's format, and an upgrade would have to rebuild the index.
    private enum Row {
        /// The name and the key.
        static func topic(_ number: TopicID) -> UInt64 { number.bits }
        /// The usual spelling, only if a post has had another one.
        static func usual(_ number: TopicID) -> UInt64 { 1 << 32 | topic(number) }
        /// The unusual spellings in a post.
        static func post(_ id: TupleID) -> UInt64 { 1 << 63 | id.rawValue }
    }

    private let rows = StoredValues<UInt64, [String]>()

    var parts: [any StoredPart] { rows.parts }

    subscript(number: TopicID) -> (name: String, key: String) {
        let texts = rows[Row.topic(number)]
        return (texts?.first ?? "", texts?.last ?? "")
    }

    func contains(_ number: TopicID) -> Bool { rows.contains(Row.topic(number)) }

    func add(_ number: TopicID, name: String, key: String) { rows[Row.topic(number)] = [name, key] }

    func remove(_ number: TopicID) {
        rows[Row.topic(number)] = nil
        rows[Row.usual(number)] = nil
    }

    func isUsual(_ spelling: String, of number: TopicID) -> Bool {
        spelling.utf8.elementsEqual((rows[Row.usual(number)]?.first ?? self[number].name).utf8)
    }

    func note(_ spelling: String, of number: TopicID, in post: TupleID) {
        guard !isUsual(spelling, of: number) else { return }
        if !rows.contains(Row.usual(number)) { rows[Row.usual(number)] = [self[number].name] }
        rows[Row.post(post)] = (rows[Row.post(post)] ?? []) + [spelling]
    }

    func forget(post: TupleID) { rows[Row.post(post)] = nil }

    /// Renames a topic whose oldest post may have changed.
    func update(_ number: TopicID, posts: @autoclosure () -> StoredList) {
        guard let usual = rows[Row.usual(number)]?.first else { return }
        let (name, key) = self[number]
        posts().forEach(newestFirst: false) { oldest in
            let spelling = rows[Row.post(oldest)]?.first { Spelling.key($0) == key } ?? usual
            if !spelling.utf8.elementsEqual(name.utf8) { add(number, name: spelling, key: key) }
            return false
        }
    }
}

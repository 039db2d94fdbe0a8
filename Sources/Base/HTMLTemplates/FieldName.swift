/// The name of a view's field. A page compares some ten thousand names, and their hashes tell nearly all of them apart.
struct FieldName: Sendable {
    let text: String
    let hash: UInt64

    init(_ text: String) {
        var text = text
        hash = text.withUTF8 { $0.reduce(0) { $0 &* 31 &+ UInt64($1) } }
        self.text = text
    }
}

/// A view or a part of it, as templates see it. Fields and elements that are nil are left out.
enum ViewValue {
    case truth(Bool)
    /// A string or a number.
    case text(String)
    case html(HTML)
    case list([ViewValue])
    case fields([Field])

    struct Field {
        var name: FieldName
        var value: ViewValue
    }

    /// An empty text and the number 0 do not skip a section.
    var skipsSections: Bool {
        switch self {
        case .truth(let isTrue): !isTrue
        case .list(let elements): elements.isEmpty
        case .text, .html, .fields: false
        }
    }
}

extension UnsafeBufferPointer<ViewValue.Field> {
    /// Views have few fields, so searching them is faster than building a dictionary.
    @inline(__always)
    func value(named name: FieldName) -> ViewValue? {
        for index in indices where self[index].name.hash == name.hash && self[index].name.text == name.text {
            return self[index].value
        }
        return nil
    }
}

/// The headers of a request or response, in their order. A name may occur several times.
package struct HTTPFields: Equatable, Sendable {
    private var fields: [HTTPField]

    package init(_ fields: [HTTPField] = []) { self.fields = fields }

    /// All values of a name, joined as one (RFC 9110, 5.3). Setting a value replaces all others of that name, and nil removes them.
    package subscript(name: HTTPField.Name) -> String? {
        get {
            var joined: String?
            for index in fields.indices where fields[index].name == name {
                let value = fields[index].value
                joined = joined.map { $0 + (name == .cookie ? "; " : ", ") + value } ?? value
            }
            return joined
        }
        set {
            let first = fields.firstIndex { $0.name == name }
            if first != nil { fields.removeAll { $0.name == name } }
            if let newValue { fields.insert(HTTPField(name: name, value: newValue), at: first ?? fields.count) }
        }
    }

    /// The value of each header with this name.
    package subscript(values name: HTTPField.Name) -> [String] {
        get { fields.filter { $0.name == name }.map(\.value) }
        set {
            self[name] = nil
            fields += newValue.map { HTTPField(name: name, value: $0) }
        }
    }

    package func contains(_ name: HTTPField.Name) -> Bool { fields.contains { $0.name == name } }
    package func count(of name: HTTPField.Name) -> Int { fields.count { $0.name == name } }

    package mutating func append(_ field: HTTPField) { fields.append(field) }
    package mutating func append(contentsOf other: HTTPFields) { fields += other.fields }
}

extension HTTPFields: RandomAccessCollection {
    package var startIndex: Int { 0 }
    package var endIndex: Int { fields.count }
    package subscript(position: Int) -> HTTPField { fields[position] }
}

extension HTTPFields: ExpressibleByDictionaryLiteral {
    package init(dictionaryLiteral elements: (HTTPField.Name, String)...) {
        fields = []
        // Every response gets about this many more on its way out.
        fields.reserveCapacity(elements.count + 6)
        for (name, value) in elements { fields.append(HTTPField(name: name, value: value)) }
    }
}

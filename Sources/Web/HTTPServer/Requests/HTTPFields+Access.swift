import HTTPMessages

/// Faster forms of the library's functions, for the headers of every request.
extension HTTPFields {
    /// The value of a header that usually occurs once. The subscript joins all values, even if there is only one.
    package func single(_ name: HTTPField.Name) -> String? {
        let fields = self[fields: name]
        return fields.count > 1 ? self[name] : fields.first?.value
    }

    /// `append(contentsOf:)` inserts one field after the other, through generic code.
    package mutating func add(_ fields: some Collection<HTTPField>) {
        replaceSubrange(endIndex..<endIndex, with: fields)
    }
}

import TupleSpace

/// A tuple's fields by their columns. The tuple matches its format, so every column has a field.
@usableFromInline
package struct RecordRow<Column: RecordColumn>: Sendable {
    @usableFromInline var storage: [Value]
    @usableFromInline let tagPosition: Int

    @inlinable
    init(_ fields: [Value], tagAt tagPosition: Int) {
        storage = fields
        self.tagPosition = tagPosition
    }

    @inlinable package var fields: [Value] { storage }

    @inlinable
    package subscript(column: Column) -> Value {
        get { storage[position(of: column)] }
        set { storage[position(of: column)] = newValue }
    }

    /// The shorter record that this one extends, from this column on.
    package func fields(before column: Column) -> [Value] { Array(storage[..<position(of: column)]) }

    /// Finds the tuples that differ from this one at most in one column.
    package func template(ignoring column: Column) -> Template {
        var template = storage.map { TemplateField.literal($0) }
        template[position(of: column)] = .any
        return Template(template)
    }

    @inlinable
    func position(of column: Column) -> Int { RecordFormat.position(of: column, tagAt: tagPosition) }
}

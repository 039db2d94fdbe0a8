import TupleSpace

/// The columns of a record: an enum whose raw values count from 0, in the order in which the columns are stored.
@usableFromInline
package typealias RecordColumn = CaseIterable & RawRepresentable<Int> & Sendable

/// Maps the columns of one kind of record to the fields of its tuples.
///
/// A tuple has one field for each column, and at most one tag: a constant string that tells it from other kinds. Only
/// the format knows positions. Readers, writers and templates name columns through `RecordCoder`, so they cannot
/// disagree. The order of the columns is stored data, and must never change.
///
/// The index decodes every post, so reading allocates nothing and is inlined.
@usableFromInline
package struct RecordFormat<Column: RecordColumn>: RecordCoder {
    @usableFromInline let tag: String?
    /// Past the last field if there is no tag.
    @usableFromInline let tagPosition: Int
    @usableFromInline let columns: [Column]
    @usableFromInline let fieldCount: Int

    /// - Parameter tag: nil if no other kind in the space has as many fields.
    package init(_ tag: String?, at tagPosition: Int = 0) {
        self.tag = tag
        columns = Array(Column.allCases)
        self.tagPosition = tag == nil ? columns.count : tagPosition
        fieldCount = columns.count + (tag == nil ? 0 : 1)
    }

    @inlinable package var format: Self { self }

    @inlinable
    package func position(of column: Column) -> Int { Self.position(of: column, tagAt: tagPosition) }

    @inlinable
    static func position(of column: Column, tagAt tagPosition: Int) -> Int {
        let index = column.rawValue
        return index < tagPosition ? index : index + 1
    }

    /// One element for each field, in the stored order.
    @inlinable
    package func arrange<Field>(tag tagField: (String) -> Field, columns field: (Column) -> Field) -> [Field] {
        var fields: [Field] = []
        fields.reserveCapacity(fieldCount)
        for column in columns { fields.append(field(column)) }
        if let tag { fields.insert(tagField(tag), at: tagPosition) }
        return fields
    }
}

/// A table of the index that has fields in memory. `IndexStore` searches it for stored containers.
///
/// Such a table is a class, and its owner holds it in a `let`. Swift would copy a struct in a `var` of a class for each
/// call. The index's lock guards all tables, so they are not `Sendable`, and need no exclusivity checks at run time.
protocol IndexTable: AnyObject {}

import BlogIndexing
import BlogModel
import TupleSpace

/// A part of the microblog with one subject. It calls only the services that it is given.
///
/// A large service that others contain is a class. Each call would copy a struct field by field, which is slow to run and to compile.
@usableFromInline package protocol BlogService: Sendable {
    var database: BlogDatabase { get }
}

extension BlogService {
    @inlinable package var index: BlogIndex { database.index }
    @inlinable package var clock: BlogClock { database.clock }
    @inlinable package var log: FailureLog { database.log }
    package var server: any TupleStore { database.server }
    package var admin: any TupleStore { database.admin }
}

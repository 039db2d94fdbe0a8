import TupleSpace

/// A part of the microblog with one subject. It calls only the services that it is given.
///
/// A large service that others contain is a class. Each call would copy a struct field by field, which is slow to run and to compile.
protocol BlogService: Sendable {
    var database: BlogDatabase { get }
}

extension BlogService {
    var index: BlogIndex { database.index }
    var clock: BlogClock { database.clock }
    var log: FailureLog { database.log }
    var server: any TupleStore { database.server }
    var admin: any TupleStore { database.admin }
}

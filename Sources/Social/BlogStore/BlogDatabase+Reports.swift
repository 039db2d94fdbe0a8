import BlogModel
import RecordCoding
import TupleSpace

extension BlogDatabase {
    /// The posts that reports about a user name.
    package func reportedPosts(of author: AccountName, evenIfResolved: Bool = true) async throws -> Set<TupleID> {
        func read(_ template: Template) async throws -> [StoredTuple] {
            try await server.readAllPages(template, from: BlogSpaces.reports)
        }
        let open = try await read(Report.layout.template([.user: .name(author)])).compactMap { Report($0) }
        let resolved = evenIfResolved ? try await read(Report.resolvedLayout.template([.user: .name(author)])) : []
        return Set((open + resolved.compactMap { Report.resolved($0) }).flatMap(\.posts))
    }
}

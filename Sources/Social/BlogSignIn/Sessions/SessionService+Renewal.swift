import BlogModel
import BlogStore
import TupleSpace

extension SessionService {
    /// How long a browser stays signed in without a visit. Ending an account's only way in would lock its owner out.
    package func browserLifetime(of name: AccountName) async throws -> TimeSpan {
        try await identity.ways(of: name, .local).isEmpty
            ? SessionRecord.onlyWayLifetime : SessionRecord.browserLifetime
    }

    /// Lets a browser's session last for its full time again, counted from now.
    package func renew(_ session: SessionRecord) async throws {
        let lifetime = try await browserLifetime(of: session.name)
        _ = try await server.renew(session.id, in: BlogSpaces.sessions, lease: .lasting(lifetime))
    }
}

import BlogModel
import BlogStore
import TupleSpace

extension SessionService {
    /// Lets a session last for its full time again, counted from now.
    package func renew(_ session: SessionRecord) async throws {
        _ = try await server.renew(session.id, in: BlogSpaces.sessions, lease: session.lease)
    }
}

import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Limits the numbers of a person's browsers, apps and keys. Their share of the memory is not enough, because they can sign in when it is full.
struct SessionQuota: BlogService {
    let database: BlogDatabase

    /// A browser is never refused, because the person needs one to revoke apps and keys.
    /// - Returns: the browser whose session must end once the new one has begun.
    /// - Throws: `tooMany` for an app or a key.
    func admit(_ kind: SessionRecord.Kind, of name: AccountName) async throws -> SessionRecord? {
        let own = SessionRecord.template(of: name, kind: kind)
        var limit = try await database.hasMemory(for: name) ? BlogLimits.sessionsPerKind : BlogLimits.recordsBeyondShare
        if kind == .key {
            // Nobody gets more of the cluster's tokens than remain for the others. The last ones are for operators.
            let used = try await count(SessionRecord.template(kind: .key))
            limit = min(limit, max(0, Limits.tokens - BlogLimits.sessionsPerKind - used))
        }
        guard try await count(own) >= limit else { return nil }
        guard kind == .browser else {
            throw BlogError(
                .tooMany, "Your limit for apps, and for keys, is \(limit). Sign some out in your settings first.")
        }
        return try await server.read(own, from: BlogSpaces.sessions, timeout: .none, consistency: .local).tuple
            .flatMap(SessionRecord.init)
    }

    /// The steps that end a person's oldest unused code, if they have too many.
    func steps(toAdmitCodeOf name: AccountName) async throws -> [Transaction.Step] {
        let codes = AuthorizationCode.layout.template([.user: .name(name)])
        return try await count(codes) < BlogLimits.openCodes
            ? [] : [.takeIfAny(space: BlogSpaces.sessions, .init(codes))]
    }

    private func count(_ template: Template) async throws -> Int {
        Int(try await server.count(template, in: BlogSpaces.sessions, consistency: .local).count)
    }
}

import BlogModel
import RecordCoding
import TupleSpace

/// Reads the sessions and credentials that one account has now. This needs no index.
package struct HeldCredentials: BlogService {
    /// The tuples that one template finds.
    package struct Group: Sendable {
        /// Nil for sessions.
        package let kind: AccountCredential.Kind?
        package let space: String
        let template: Template
        package let tuples: [StoredTuple]
        /// Those that are of the kind, and still let somebody in.
        package var usable: [StoredTuple] = []

        var isInUse: Bool { !usable.isEmpty }
        var sessions: [SessionRecord] { kind == nil ? tuples.compactMap(SessionRecord.init) : [] }
    }

    package let database: BlogDatabase
    private let name: AccountName

    package init(of name: AccountName, in database: BlogDatabase) { (self.name, self.database) = (name, database) }

    func all(endedBy end: AccessEnd) async throws -> [Group] {
        var all: [Group] = []
        for kind in end.sessions {
            all.append(try await group(nil, SessionRecord.template(of: name, kind: kind), BlogSpaces.sessions))
        }
        for kind in end.credentials { all += try await groups(of: kind) }
        return all
    }

    /// Empty for passkeys and tokens, which have no tuples of their own.
    package func groups(of kind: AccountCredential.Kind) async throws -> [Group] {
        var found: [Group] = []
        for (template, space) in kind.templates(of: name) { found.append(try await group(kind, template, space)) }
        return found
    }

    private func group(_ kind: AccountCredential.Kind?, _ template: Template, _ space: String) async throws -> Group {
        let tuples = try await server.readAllPages(template, from: space, consistency: .linearizable)
        return Group(
            kind: kind, space: space, template: template, tuples: tuples,
            usable: tuples.filter { kind?.isUsable($0, clock) ?? true })
    }

    /// The tokens in the account's name that are no keys, in any spelling of the name.
    package func operatorsTokens() async throws -> [TokenRecord] {
        let tokens = try await admin.allTokens().filter { AccountName($0.user).key == name.key }
        guard !tokens.isEmpty else { return [] }
        let keys = try await group(nil, SessionRecord.template(of: name, kind: .key), BlogSpaces.sessions)
        let digests = Set(keys.sessions.map(\.digest))
        return tokens.filter { !digests.contains($0.digest) }
    }
}

import BlogIndexing
import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

/// Lists an account's `AccountCredential`s, and lets its owner end single ones. This needs no index.
package struct AccountCredentials: BlogService {
    package typealias Kind = AccountCredential.Kind

    let sessions: SessionService
    package var database: BlogDatabase { sessions.database }

    package func all(of name: AccountName) async throws -> [AccountCredential] {
        var found: [AccountCredential] = []
        for kind in Kind.allCases { found += try await credentials(kind, of: name) }
        return found
    }

    /// Ends one credential that has a tuple. A confirmed address and the provider stay, because their owner may have no other way in.
    package func end(_ id: TupleID, of user: SignedInUser) async throws {
        try await database.check(user)
        for credential in try await all(of: user.name) where ![.mailbox, .provider].contains(credential.kind) {
            if let tuple = credential.tuple, tuple.id == id { _ = try await server.take(id, from: tuple.space) }
        }
    }

    private func credentials(_ kind: Kind, of name: AccountName) async throws -> [AccountCredential] {
        let held = HeldCredentials(of: name, in: database)
        switch kind {
        case .passkey:
            return try await sessions.secondFactors.factors(of: name).passkeys.filter { !$0.needsPassword }.map {
                AccountCredential(kind, since: $0.added, detail: $0.label)
            }
        case .token:
            return try await held.operatorsTokens().map {
                AccountCredential(kind, since: nil, detail: String($0.digest.text.prefix(8)))
            }
        case .mailbox, .newMailbox, .mailedPasswordLink, .adminsPasswordLink, .passwordLinkForOthers, .invitation,
            .calendarAddress, .unfinishedSignIn, .mailedCode, .provider:
            return try await held.groups(of: kind).flatMap { group in
                group.usable.map { stored in
                    var credential = AccountCredential(
                        kind, since: clock.time(of: stored.id), detail: detail(of: stored, as: kind) ?? "")
                    credential.tuple = (stored.id, group.space)
                    return credential
                }
            }
        }
    }

    private func detail(of stored: StoredTuple, as kind: Kind) -> String? {
        switch kind {
        case .mailbox, .newMailbox: return Mailbox(stored.tuple.fields)?.address
        case .adminsPasswordLink: return PasswordLink.layout.row(stored)?[.maker].text.map { "@\($0)" }
        case .passwordLinkForOthers: return PasswordLink.layout.row(stored)?[.user].text.map { "@\($0)" }
        case .invitation:
            guard let invitation = Invitation(stored, clock) else { return nil }
            let titles = index.readIfPresent { state in
                invitation.groups.compactMap { state.groups[$0] }.filter { $0.mayRead(invitation.host) }.map(
                    \.label.title)
            }
            return ([invitation.note] + (titles ?? [])).filter { !$0.isEmpty }.joined(separator: ", ")
        case .provider: return ProviderIdentity.layout.row(stored)?[.issuer].text
        case .mailedPasswordLink, .calendarAddress, .unfinishedSignIn, .mailedCode, .passkey, .token: return nil
        }
    }
}

extension SessionService {
    package var credentials: AccountCredentials { AccountCredentials(sessions: self) }
}

import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Lists an account's `AccountCredential`s, and ends them. This needs no index.
package struct AccountCredentials: BlogService {
    package typealias Kind = AccountCredential.Kind

    let sessions: SessionService
    package var database: BlogDatabase { sessions.database }

    /// A recovery ends things in several transactions, and an intruder may use one to make another meanwhile.
    private static let recoveryRounds = 5

    package func all(of name: AccountName) async throws -> [AccountCredential] {
        var found: [AccountCredential] = []
        for kind in Kind.allCases { found += try await credentials(kind, of: name) }
        return found
    }

    /// Ends one credential that has a tuple. A confirmed address and the provider stay, because their owner may have no other way in.
    package func end(_ id: TupleID, of user: SignedInUser) async throws {
        try await database.check(user)
        for credential in try await all(of: user.name)
        where credential.tuple?.id == id && ![.mailbox, .provider].contains(credential.kind) {
            try await take(credential)
        }
    }

    /// Takes an account back from whoever may have been in it. No record tells which things the owner made, so all end.
    /// - Parameter keepsMailbox: true if the owner has just shown that they read its mail.
    @discardableResult
    package func recover(_ name: AccountName, by who: AccountName, keepsMailbox: Bool = false) async throws
        -> Revocation
    {
        // An admin's link is the way back in, and ends with its use.
        let kinds = Kind.allCases.filter { $0 != .adminsPasswordLink && ($0 != .mailbox || !keepsMailbox) }
        var ended = Revocation()
        for _ in 0..<Self.recoveryRounds {
            var found: [Kind] = []
            for kind in kinds where try await end(kind, of: name, by: who) { found.append(kind) }
            let signIns = try await sessions.endSessions(of: name)
            ended.sessions += signIns.sessions
            ended.tokens += signIns.tokens
            ended.others.formUnion(found)
            if found.isEmpty, signIns.isNothing { break }
        }
        for (number, notice) in ended.notices.enumerated() {
            await database.tell(name, of: .recovered, key: clock.now.milliseconds + UInt64(number), notice)
        }
        return ended
    }

    // MARK: - Finding

    private func credentials(_ kind: Kind, of name: AccountName) async throws -> [AccountCredential] {
        switch kind {
        case .passkey:
            return try await sessions.secondFactors.factors(of: name).passkeys.filter { !$0.needsPassword }.map {
                AccountCredential(kind, since: $0.added, detail: $0.label)
            }
        case .token:
            var found: [AccountCredential] = []
            for token in try await admin.allTokens() where AccountName(token.user).key == name.key {
                guard try await sessions.owner(ofKey: token.digest) == nil else { continue }
                found.append(AccountCredential(kind, since: nil, detail: String(token.digest.text.prefix(8))))
            }
            return found
        case .mailbox, .newMailbox, .mailedPasswordLink, .adminsPasswordLink, .passwordLinkForOthers, .invitation,
            .calendarAddress, .unfinishedSignIn, .mailedCode, .provider:
            var found: [AccountCredential] = []
            for (template, space) in kind.templates(of: name) {
                for stored in try await server.readAllPages(template, from: space) {
                    guard let detail = detail(of: stored, as: kind) else { continue }
                    var credential = AccountCredential(kind, since: clock.time(of: stored.id), detail: detail)
                    credential.tuple = (stored.id, space)
                    found.append(credential)
                }
            }
            return found
        }
    }

    /// Nil if the tuple is a password link of another kind, or lets nobody in any more.
    private func detail(of stored: StoredTuple, as kind: Kind) -> String? {
        let link = PasswordLink.layout.row(stored).map { (user: $0[.user].text ?? "", maker: $0[.maker].text ?? "") }
        let isMailed = link?.user == link?.maker
        switch kind {
        case .mailbox, .newMailbox: return Mailbox(stored.tuple.fields)?.address ?? ""
        case .mailedPasswordLink: return isMailed ? "" : nil
        case .adminsPasswordLink: return isMailed ? nil : link.map { "@\($0.maker)" }
        case .passwordLinkForOthers: return isMailed ? nil : link.map { "@\($0.user)" }
        case .invitation:
            guard let invitation = Invitation(stored, clock), !invitation.isUsedUp else { return nil }
            let titles = index.readIfPresent { state in
                invitation.groups.compactMap { state.groups[$0] }.filter { $0.mayRead(invitation.host) }.map(
                    \.label.title)
            }
            return ([invitation.note] + (titles ?? [])).filter { !$0.isEmpty }.joined(separator: ", ")
        case .provider: return ProviderIdentity.layout.row(stored)?[.issuer].text ?? ""
        case .calendarAddress, .unfinishedSignIn, .mailedCode, .passkey, .token: return ""
        }
    }

    // MARK: - Ending

    /// - Returns: whether there was any.
    private func end(_ kind: Kind, of name: AccountName, by who: AccountName) async throws -> Bool {
        // Tokens end with the sessions.
        guard kind != .token, case let found = try await credentials(kind, of: name), !found.isEmpty else {
            return false
        }
        if kind == .mailbox {
            let steps = try await MailQueue(database: database).steps(toRemoveMailboxOf: name, by: who)
            try await database.commit(BlogTransaction(steps))
        } else if kind == .passkey {
            // Passkeys stay as second factors. Otherwise, whoever can get a password link could remove those.
            var factors = try await sessions.secondFactors.factors(of: name)
            for place in factors.passkeys.indices { factors.passkeys[place].needsPassword = true }
            // These steps cannot fail, so an intruder's sign-ins cannot prevent them.
            factors.version = max(clock.now.milliseconds, factors.version + 1)
            try await database.commit(BlogTransaction(factors.replacement))
        } else {
            for credential in found { try await take(credential) }
        }
        return true
    }

    private func take(_ credential: AccountCredential) async throws {
        guard let (id, space) = credential.tuple else { return }
        _ = try await server.take(id, from: space)
    }
}

extension SessionService {
    package var credentials: AccountCredentials { AccountCredentials(sessions: self) }
}

import BlogModel
import BlogSignIn
import BlogStore
import BlogText
import Localization
import RecordCoding
import TupleSpace

package enum SignUpRule: String, Sendable, CaseIterable {
    case open, approval, invitation, closed

    /// Whether people can sign up without an invitation.
    package var isPublic: Bool { self == .open || self == .approval }
}

extension AccountService {
    package func signUpRule() async throws -> SignUpRule {
        let found = try await server.read(
            SignUpSetting.layout.template(), from: BlogSpaces.settings, timeout: .none,
            consistency: .local)
        return SignUpSetting.layout.row(found.tuple)?[.choice].text.flatMap(SignUpRule.init) ?? .closed
    }

    /// - Parameter invitation: the invitation's code; nil if everybody may sign up.
    package func signUp(name: AccountName, password: String, invitation: String?) async throws -> Account {
        try await signUp(name: name, .password(password), invitation: invitation)
    }

    /// - Parameter mailbox: gets the link that confirms it. An account without a password must not exist without it.
    package func signUp(name: AccountName, _ secret: NewSecret, mailbox: Mailbox? = nil, invitation: String?)
        async throws -> Account
    {
        try await sessions.provider.checkAllowsOtherWays()
        var mail: [Transaction.Step] = []
        if let mailbox { mail = try await AddressConfirmations(database: database).steps(toConfirm: mailbox) }
        // Phones add a space after each word.
        let name = name.plain
        let rule = try await signUpRule()
        guard let invitation = invitation.flatMap({ $0.isEmpty ? nil : $0 }) else {
            guard rule == .open else {
                throw BlogError(
                    .notAllowed,
                    rule == .closed
                        ? "Nobody can sign up here by themselves." : "You need an invitation to sign up here.")
            }
            try Self.check(name: name, secret, for: .user)
            return try await create(name, secret, .user, by: name, mail)
        }
        try Self.check(name: name, secret)
        try Self.check(name: name, secret, for: try await entrance(by: invitation).role)
        let hash = try await hash(secret, ofNew: name)
        // Other people may use the same invitation at this moment.
        for _ in 0..<Self.entranceTries {
            let (role, guarded, steps) = try await entrance(by: invitation, for: name)
            if let account = try await add(name, hash, role, by: name, guarded: guarded, steps + mail) {
                return account
            }
        }
        throw BlogError(.conflict, "Many people are signing up right now. Try again.")
    }

    /// Makes an account for somebody whom the provider has admitted, whatever the rule for signing up is.
    package func signUp(name: AccountName, _ arrival: ProviderArrival, language: String) async throws -> Account {
        let (name, secret) = (name.plain, NewSecret.none(key: arrival.key))
        try Self.check(name: name, secret, for: .user)
        var steps = arrival.steps(toLink: name, at: clock.now)
        if !arrival.address.isEmpty {
            let mailbox = Mailbox(of: name, address: arrival.address, language: language)
            steps.append(.write(mailbox.fields, to: BlogSpaces.credentials))
        }
        return try await create(name, secret, .user, by: name, steps)
    }

    static let entranceTries = 20
    private static let repeatWindow = TimeSpan.minutes(5)

    /// Whether this name was taken within the last minutes, perhaps by the same person: a form is sent again if a
    /// server dies before it responds.
    package func hasJustSignedUp(_ name: AccountName) async throws -> Bool {
        let name = name.plain
        guard let account = try await database.currentAccount(name), account.name == name else { return false }
        return clock.time(of: account.id) + Self.repeatWindow > clock.now
    }

    /// Makes an account for an operator, who needs no invitation. If there are no accounts yet, it makes the first one.
    package func create(name: AccountName, password: String, role: Account.Role, by operator: AccountName) async throws
        -> Account
    {
        guard try await hasAccounts() else {
            guard role == .admin else {
                throw BlogError(
                    .invalid, "The first account must be an admin’s.")
            }
            return try await setUp(name: name, password: password)
        }
        let name = name.plain
        try Self.check(name: name, .password(password))
        return try await create(name, .password(password), role, by: `operator`)
    }

    /// - Parameter role: the future role of somebody who signs up by themselves; nil if the staff makes the account.
    static func check(name: AccountName, _ secret: NewSecret, for role: Account.Role? = nil) throws {
        if let problem = PostRules.problem(user: name.text) { throw problem }
        if role == .user, StaffNames.contains(name) {
            throw BlogError(.invalid, "The name \(name) is reserved. Choose another one.")
        }
        if case .password(let password) = secret, let problem = PasswordRules.problem(password, of: name.text) {
            throw BlogError(.invalid, problem.sentence)
        }
    }

    func create(
        _ name: AccountName, _ secret: NewSecret, _ role: Account.Role, by creator: AccountName,
        _ before: [Transaction.Step] = []
    ) async throws -> Account {
        let hash = try await hash(secret, ofNew: name)
        guard let account = try await add(name, hash, role, by: creator, guarded: .always, before) else {
            throw BlogError(.conflict, "The account was not created. Try again.")
        }
        return account
    }

    static func isTaken(_ name: AccountName) -> BlogError { BlogError(.conflict, "The name \(name) is taken.") }

    /// - Throws: `conflict` if the name is taken, before it spends time on the hash.
    func hash(_ secret: NewSecret, ofNew name: AccountName) async throws -> PasswordHash {
        let found = try await server.read(
            Account.template(named: name), from: BlogSpaces.accounts, timeout: .none, consistency: .linearizable)
        if found.tuple != nil { throw Self.isTaken(name) }
        switch secret {
        case .password(let password): return try await sessions.passwords.hash(password)
        case .none(let key): return PasswordHash(unsetBy: key)
        }
    }

    /// - Returns: nil if the guard finds nothing.
    private func add(
        _ name: AccountName, _ hash: PasswordHash, _ role: Account.Role, by creator: AccountName,
        guarded: Transaction.Guard,
        _ before: [Transaction.Step]
    ) async throws -> Account? {
        var account = Account(id: .zero, name: name, role: role)
        let taken = Account.template(named: name)
        var transaction = BlogTransaction(if: guarded, before, federating: .nothing)
        transaction.add(.absent(space: BlogSpaces.accounts, .init(taken)))
        transaction.add(.absent(space: BlogSpaces.reports, .init(Applicant.template(named: name))))
        let written = transaction.add(.write(account.fields, to: BlogSpaces.accounts))
        transaction.add(.write(hash.fields(key: name.key), to: BlogSpaces.credentials))
        transaction.add(.auditEntry("sign-up", creator, name, role.rawValue))
        do {
            guard let receipt = try await database.commitIfMatched(transaction) else { return nil }
            account.id = try receipt.id(of: written)
            return account
        } catch let failure as Failure where failure.code == .statementFailed {
            throw Self.isTaken(name)
        }
    }

    /// Sets the rule for an operator.
    package func setSignUp(_ rule: SignUpRule, by who: AccountName) async throws {
        try await database.submit(BlogTransaction(Self.change(to: rule, by: who)))
    }

    package func setSignUp(_ rule: SignUpRule, by user: SignedInUser) async throws {
        try await database.commit(BlogTransaction(for: user, atLeast: .admin, Self.change(to: rule, by: user.name)))
    }

    private static func change(to rule: SignUpRule, by who: AccountName) -> [Transaction.Step] {
        [
            .takeIfAny(space: BlogSpaces.settings, .init(SignUpSetting.layout.template())),
            .write(SignUpSetting.layout.fields(choice: .string(rule.rawValue)), to: BlogSpaces.settings),
            .auditEntry("sign-up rule", who, rule.rawValue),
        ]
    }
}

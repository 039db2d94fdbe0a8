import BlogModel
import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// Links for people who forgot their password. By a link they choose a new one: once, within a day. Nobody else ever knows that password.
extension SessionService {
    static func passwordLink(digest: String? = nil, of name: AccountName? = nil) -> Template {
        PasswordLink.layout.template([.digest: digest.map { .string($0) }, .user: name.map { .name($0) }])
    }

    /// Makes a link for an admin. Earlier links for the same person end.
    /// - Returns: the code in the link.
    package func makePasswordLink(for name: AccountName, by user: SignedInUser) async throws -> String {
        try user.checkIsNot(name)
        guard let account = try await database.currentAccount(name) else { throw BlogError.noAccount }
        let code = Secret(prefix: "")
        try await database.commit(
            BlogTransaction(
                for: user, atLeast: .admin,
                [
                    PasswordLink.removal(mailedTo: account.name),
                    .takeIfAny(space: BlogSpaces.credentials, .init(Self.passwordLink(of: account.name))),
                    .write(
                        PasswordLink.fields(
                            digest: .string(code.digest.text), user: .name(account.name), maker: .name(user.name)),
                        to: BlogSpaces.credentials, lease: .lasting(BlogLimits.linkLifetime)),
                    .auditEntry("password link", user.name, account.name),
                ]))
        await database.tell(account.name, of: .passwordLink)
        return code.text
    }

    static let usedLink = BlogError(
        .notAllowed, "This link has already been used, or is older than a day. Ask for a new one.")

    /// The account for which a link was made.
    /// - Throws: `notAllowed` if the link is not valid any more.
    package func account(choosingPasswordBy code: String) async throws -> Account { try await link(code).account }

    private func link(_ code: String) async throws -> (account: Account, maker: AccountName) {
        let found = try await database.read(
            Self.passwordLink(digest: Secret.digest(code).text), from: BlogSpaces.credentials,
            lasting: BlogLimits.linkLifetime)
        guard let link = PasswordLink.layout.row(found), let name = link[.user].name,
            let host = link[.maker].name,
            let account = try await database.currentAccount(name), let admin = try await database.currentAccount(host),
            // A former admin must not get into other accounts by old links. A mailed link names its owner as its maker.
            admin.role == .admin || host == name, admin.standing == .active
        else { throw Self.usedLink }
        if host != name, try await leavers.isPaused(host) { throw Self.usedLink }
        return (account, host)
    }

    /// Sets the new password, and ends every other way into the account.
    package func choosePassword(_ password: String, by code: String) async throws -> Account {
        let (account, maker) = try await link(code)
        // The recovery would end the link to the provider, which is the only way to resume.
        try await leavers.checkIsNotPaused(account.name)
        let change = try await passwordChange(
            to: checkedHash(of: password, for: account.name), of: account.name, by: account.name)
        try await recover(account, by: code, of: maker, change)
        return account
    }

    /// Links an account to the provider again, by an admin's link. That removes the password, and ends every other way in.
    package func relink(by code: String, to arrival: ProviderArrival, application: String) async throws
        -> SignInProgress
    {
        let (account, maker) = try await link(code)
        guard maker != account.name else { throw Self.usedLink }
        let change = await passwordChange(to: PasswordHash(unsetBy: Secret().text), of: account.name, by: account.name)
        try await recover(account, by: code, of: maker, change)
        guard let proof = try await proof(ofOwnerOf: account.name) else { throw BlogError.noAccount }
        return try await beginSignIn(proof, application: application, linking: arrival)
    }

    private func recover(_ account: Account, by code: String, of maker: AccountName, _ change: [Transaction.Step])
        async throws
    {
        let link = Transaction.Guard.take(
            space: BlogSpaces.credentials, .init(Self.passwordLink(digest: Secret.digest(code).text)))
        let old = Transaction.Step.take(space: BlogSpaces.credentials, .init(Self.credential(of: account.name)))
        let transaction = BlogTransaction(if: link, [old] + change)
            .ending(maker == account.name ? .mailedRecovery : .recovery, of: account.name, by: maker)
        guard try await database.commitIfMatched(transaction) != nil else { throw Self.usedLink }
    }
}

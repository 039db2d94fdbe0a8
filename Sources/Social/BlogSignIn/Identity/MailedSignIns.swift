import Federation
import BlogText
import BlogIndexing
import BlogModel
import BlogStore
import Localization
import RecordCoding
import Sodium
import TupleSpace

/// Signs in by a mailed `PasswordLink`, or by its `SignInCode`. Either replaces only the password: a second factor still follows.
package struct MailedSignIns: BlogService {
    let sessions: SessionService
    package var database: BlogDatabase { sessions.database }

    private static let wrongCode = BlogError(
        .notAllowed,
        "This code is wrong or has expired. It works for half an hour and \(BlogLimits.signInCodeGuesses) attempts. Use the link in the mail, or ask for a new one."
    )

    /// The account of a mailed link; nil for an admin's link, and for one that has ended. This changes nothing.
    package func account(ofLink code: String) async throws -> Account? {
        try await proof(byLink: Secret.digest(code).text)?.account
    }

    package func signIn(byLink code: String, application: String) async throws
        -> SignInProgress
    {
        guard let progress = try await use(link: Secret.digest(code).text, application, nil) else {
            throw SessionService.usedLink
        }
        return progress
    }

    /// Takes the same steps whether or not the name or the address is known.
    /// - Parameter entered: the text for which the mail was asked.
    package func signIn(
        byCode typed: String, mailedFor entered: String, application: String, linking arrival: ProviderArrival? = nil
    ) async throws -> SignInProgress {
        let codes = try await useGuess(for: entered)
        let found = try await sessions.passwords.position(of: TypedDigits.plain(typed), among: codes.map(\.hash))
        guard let found, let progress = try await use(link: codes[found].link, application, arrival) else {
            throw Self.wrongCode
        }
        return progress
    }

    /// Counts the guess before it is checked, so that parallel guesses count, too.
    /// - Returns: the codes with which it may be compared.
    private func useGuess(for entered: String) async throws -> [SignInCode] {
        let space = BlogSpaces.credentials
        let text = String(entered.trimmed.unicodeScalars.prefix(320))
        let templates = [
            SignInCode.template(address: text), SignInCode.template(of: sessions.localName(in: text) ?? ""),
        ]
        var codes: [SignInCode] = []
        // The first step cannot fail. It makes an unknown name cost a write, too.
        var transaction = BlogTransaction([.remove(credential: SignInCode.template(of: ""))])
        for template in templates {
            for stored in try await server.readAllPages(template, from: space, consistency: .linearizable)
            where clock.now < clock.time(of: stored.id) + BlogLimits.signInCodeLifetime {
                guard var code = SignInCode(stored.tuple.fields), code.guessesLeft > 0,
                    codes.count < BlogLimits.accountsPerReset, !codes.contains(where: { $0.name == code.name })
                else { continue }
                code.guessesLeft -= 1
                transaction.replace(Template(exactly: stored.tuple.fields), in: space, with: code.fields)
                codes.append(code)
            }
        }
        do { try await database.commit(transaction) } catch let failure as Failure
            where failure.code == .statementFailed
        { return [] }
        return codes
    }

    private func use(link digest: String, _ application: String, _ arrival: ProviderArrival?) async throws
        -> SignInProgress?
    {
        guard let proof = try await proof(byLink: digest) else { return nil }
        let steps: [Transaction.Step] = [
            .take(space: BlogSpaces.credentials, .init(SessionService.passwordLink(digest: digest))),
            .remove(credential: SignInCode.template(of: proof.account.name)),
        ]
        return try await sessions.beginSignIn(proof, using: steps, application: application, linking: arrival)
    }

    private func proof(byLink digest: String) async throws -> IdentityProof? {
        let found = try await database.read(
            SessionService.passwordLink(digest: digest), from: BlogSpaces.credentials, lasting: BlogLimits.linkLifetime)
        // An admin's link must not sign in, because the owner would not notice that the admin has used it.
        guard let link = PasswordLink.layout.row(found), let name = link[.user].name, link[.maker].name == name else {
            return nil
        }
        return try await sessions.proof(ofOwnerOf: name)
    }

    /// Gives a person's mailed link new secrets, at the moment when its mail is sent. So they are never stored.
    ///
    /// The link keeps its end. If it has ended already, they do not work.
    package static func renewSecrets(ofLinkFor name: AccountName, at address: String, in database: BlogDatabase)
        async throws -> (link: String, digits: String)
    {
        let (code, digits) = (Secret(prefix: ""), TypedDigits.make(from: RandomBytes.make(7)))
        let link = PasswordLink.layout.template([.user: .name(name), .maker: .name(name)])
        let fields = PasswordLink.fields(digest: .string(code.digest.text), user: .name(name), maker: .name(name))
        let short = try SignInCode(digits, mailedTo: address, of: name, link: code.digest)
        let steps: [Transaction.Step] = [
            .replace(.guard, with: fields),
            .remove(credential: SignInCode.template(of: name)),
            .write(short.fields, to: BlogSpaces.credentials, lease: .lasting(BlogLimits.signInCodeLifetime)),
        ]
        try await database.submit(BlogTransaction(if: .read(space: BlogSpaces.credentials, .init(link)), steps))
        return (code.text, digits)
    }
}

extension SessionService {
    package var mailed: MailedSignIns { MailedSignIns(sessions: self) }

    /// The account that a text names. People also enter their handle, such as `@bob@blog.example`.
    package func localName(in text: String) -> AccountName? {
        index.read { state in
            let parts = text.split(separator: "@")
            let user = parts.count == 2 && state.federation.site?.owns(parts[1]) == true ? parts[0] : text[...]
            return state.accounts[AccountName(user).key]?.name
        }
    }
}

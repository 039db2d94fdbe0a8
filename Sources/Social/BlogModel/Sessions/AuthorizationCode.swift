import RecordCoding
import TupleSpace

/// A code that an application exchanges for a token (RFC 6749, section 4.1).
package struct AuthorizationCode {
    package enum Column: Int, CaseIterable { case digest, user, client, application, redirect, scopes, challenge }
    package static let layout = RecordLayout<Column>(
        "code", in: BlogSpaces.sessions, limits: .servers(.large, .atMost(BlogLimits.openCodes, per: "account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .dropped)

    package let user: AccountName
    package let grant: ApplicationGrant

    package init(for grant: ApplicationGrant, by user: AccountName) {
        self.user = user
        self.grant = grant
    }

    package init?(_ stored: StoredTuple?) {
        guard let row = Self.layout.row(stored), let user = row[.user].name, let client = row[.client].text,
            let application = row[.application].text, let redirect = row[.redirect].text,
            let scopes = row[.scopes].text, let challenge = row[.challenge].text
        else { return nil }
        self.user = user
        grant = ApplicationGrant(
            client: client, application: application, redirect: redirect, scopes: Scopes(scopes), challenge: challenge)
    }

    package func fields(digest: TokenDigest) -> [Value] {
        Self.layout.fields {
            switch $0 {
            case .digest: .string(digest.text)
            case .user: .name(user)
            case .client: .string(grant.client)
            case .application: .string(grant.application)
            case .redirect: .string(grant.redirect)
            case .scopes: .string(grant.scopes.text)
            case .challenge: .string(grant.challenge)
            }
        }
    }
}

/// An application's request to act for a user.
package struct ApplicationGrant: Equatable, Sendable {
    /// The digest of the application's id.
    package var client: String
    package var application: String
    package var redirect: String
    package var scopes: Scopes
    /// The PKCE challenge (RFC 7636, S256); empty if there is none.
    package var challenge: String

    package init(client: String, application: String, redirect: String, scopes: Scopes, challenge: String) {
        self.client = client
        self.application = application
        self.redirect = redirect
        self.scopes = scopes
        self.challenge = challenge
    }
}

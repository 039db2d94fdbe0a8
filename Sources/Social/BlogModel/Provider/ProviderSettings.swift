import Localization
import OpenIDConnect
import RecordCoding
import TupleSpace

/// The site's OpenID Connect provider, and whom the site admits from there.
package struct ProviderSettings: Equatable, Sendable {
    package static let layout = RecordLayout<MapColumn>(
        "provider", in: BlogSpaces.credentials, limits: .servers(.large, .one), onAccountDeletion: .unaffected,
        afterRestore: .replacedFromLatestState)
    /// This tuple in the settings tells the index that there is a provider. The index reads no tuple with only one field.
    package static let markerLayout = RecordLayout<ChoiceColumn>(
        "has provider", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .replacedFromLatestState)
    package static let template = layout.template()
    package static let callbackPath = "/login/provider/callback"
    package static let defaultDays = 14
    package static let dayRange = 1...365
    private static let textBytes = 1_000

    /// A claim that a person must have, such as `groups=staff`.
    package struct Requirement: Equatable, Sendable {
        package let claim: String
        package let value: String
        package var text: String { "\(claim)=\(value)" }

        package init?(_ text: String) {
            let halves = text.split(separator: "=", maxSplits: 1)
            guard halves.count == 2 else { return nil }
            (claim, value) = (String(halves[0]), String(halves[1]))
        }
    }

    package var provider: OpenIDProvider
    package var client: String
    package var secret: String
    /// The provider's name on the pages.
    package var label = ""
    /// The site's public address, to which the provider sends people back.
    package var site = ""
    /// A person needs all of them.
    package var requirements: [Requirement] = []
    package var furtherScopes: [String] = []
    /// Whether all other ways of signing in are off.
    package var isOnlyWay = false
    /// An account is paused so many days after its last sign-in at the provider.
    package var days = defaultDays

    package init(provider: OpenIDProvider, client: String, secret: String) {
        (self.provider, self.client, self.secret) = (provider, client, secret)
    }

    package var redirect: String { site + Self.callbackPath }

    /// Providers refuse scopes that they do not know. Many send a claim such as `groups` only for the scope of that name.
    package var scopes: [String] {
        let wanted = ["profile", "email"] + requirements.map(\.claim)
        let known = provider.scopes.isEmpty ? ["profile", "email"] : wanted.filter(provider.scopes.contains)
        return (["openid"] + known + furtherScopes).reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    }

    package func check() throws(BlogError) {
        guard Self.dayRange.contains(days) else {
            throw BlogError(.invalid, "Choose \(Self.dayRange.lowerBound) to \(Self.dayRange.upperBound) days.")
        }
        let texts = [client, secret, label] + requirements.map(\.text) + furtherScopes
        guard texts.count <= 50,
            texts.allSatisfy({ (1...Self.textBytes).contains($0.utf8.count) && $0.utf8.allSatisfy { $0 >= 32 } })
        else {
            throw BlogError(
                .invalid,
                Phrase(
                    verbatim:
                        "Give at most 47 claims and scopes. Each of them, the client's id, its secret and the label must be one line of 1 to \(Self.textBytes) bytes."
                ))
        }
    }

    package init?(_ fields: [Value], _ seal: MailSeal) {
        guard let entries = Self.layout.row(fields)?[.map].entries else { return nil }
        func text(_ key: String) -> String { entries[key]?.text ?? "" }
        func texts(_ key: String) -> [String] {
            if case .list(let values)? = entries[key] { values.compactMap(\.text) } else { [] }
        }
        provider = OpenIDProvider(
            issuer: text("issuer"), authorizationEndpoint: text("authorization"), tokenEndpoint: text("token"),
            keySetEndpoint: text("keys"), userInfoEndpoint: entries["userinfo"]?.text,
            takesSecretInBody: entries["secret in body"] == .bool(true), scopes: texts("known scopes"),
            authority: text("authority"))
        (client, secret) = (text("client"), seal.open(entries["secret"]) ?? "")
        (label, site, furtherScopes) = (text("label"), text("site"), texts("scopes"))
        requirements = texts("require").compactMap(Requirement.init)
        isOnlyWay = entries["only"] == .bool(true)
        days = entries["days"]?.int ?? Self.defaultDays
    }

    package func fields(_ seal: MailSeal) -> [Value] {
        func list(_ texts: [String]) -> Value { .list(texts.map { .string($0) }) }
        let entries: KeyValuePairs<String, Value?> = [
            "issuer": .string(provider.issuer), "authorization": .string(provider.authorizationEndpoint),
            "token": .string(provider.tokenEndpoint), "keys": .string(provider.keySetEndpoint),
            "userinfo": provider.userInfoEndpoint.map { .string($0) },
            "secret in body": .bool(provider.takesSecretInBody), "known scopes": list(provider.scopes),
            "authority": .string(provider.authority), "client": .string(client), "secret": seal.close(secret),
            "label": .string(label), "site": .string(site), "scopes": list(furtherScopes),
            "require": list(requirements.map(\.text)), "only": .bool(isOnlyWay), "days": .int(Int64(days)),
        ]
        return Self.layout.fields(map: .map(entries))
    }
}

import TupleJSON

/// The provider's statements about a person, from a verified ID token and from the userinfo endpoint.
package struct OpenIDClaims: Sendable {
    /// The person's lasting ID at this issuer. It has 1 to 255 bytes.
    package let subject: String
    /// The claim `preferred_username`.
    package var userName: String?
    /// The claim `name`.
    package var fullName: String?
    /// The claim `email`, if the provider has verified it.
    package var verifiedAddress: String?
    /// The time at which the person last authenticated at the provider, in seconds since 1970. Nil if it is unknown.
    package var authenticationSeconds: UInt64?

    private let claims: JSON

    init(subject: String, token: JSON, userInfo: JSON) {
        func members(of json: JSON) -> [JSON.Member] {
            guard case .object(let members) = json else { return [] }
            return members.filter { if case .null = $0.value { false } else { true } }
        }
        // One source must not vouch for the other's address.
        let pair = ["email", "email_verified"]
        let info = JSON.object(members(of: userInfo))
        let usesInfoAddress = info["email"] != nil && (info["email_verified"] != nil || token["email"]?.asString == nil)
        let onlyFromToken = ["iss", "sub", "auth_time"] + (usesInfoAddress ? [] : pair)
        // The first member with a name counts, so userinfo wins.
        let claims = JSON.object(
            members(of: info).filter { !onlyFromToken.contains($0.name) }
                + members(of: token).filter { !usesInfoAddress || !pair.contains($0.name) })
        func text(_ name: String) -> String? { claims[name]?.asString.flatMap { $0.isEmpty ? nil : $0 } }
        self.claims = claims
        self.subject = subject
        userName = text("preferred_username")
        fullName = text("name")
        verifiedAddress = claims["email_verified"].flatMap(Self.text) == "true" ? text("email") : nil
        // Glewlwyd sends 0 for an unknown time.
        authenticationSeconds = claims["auth_time"]?.asSeconds.flatMap { $0 == 0 ? nil : $0 }
    }

    /// Whether the claim equals the value, or is a list that contains it. Booleans and numbers count by their text.
    /// - Parameter claim: a name with dots, such as `realm_access.roles`, reaches into objects if no claim has the whole name. `email` counts only
    ///   if it is verified.
    package func has(_ claim: String, _ value: String) -> Bool {
        let found = claim == "email" ? verifiedAddress.map(JSON.string) : self.value(of: claim)
        return found?.asList.contains { Self.text(of: $0)?.utf8.elementsEqual(value.utf8) ?? false } ?? false
    }

    private func value(of claim: String) -> JSON? {
        if let whole = claims[claim] { return whole }
        return claim.split(separator: ".", omittingEmptySubsequences: false).reduce(Optional(claims)) {
            $0?[String($1)]
        }
    }

    private static func text(of json: JSON) -> String? {
        switch json {
        case .string(let text): text
        case .bool, .int, .double: json.text
        case .null, .array, .object: nil
        }
    }
}

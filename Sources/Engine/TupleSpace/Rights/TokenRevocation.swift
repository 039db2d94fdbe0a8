import ByteCoding

/// A record by which a server's transaction also ends tokens, which are no tuples: `("revoked tokens", users, digests, kept)`.
///
/// From `FeatureLevels.revocations` on, apply removes the tokens in place of storing the record. Below that level, the record stays
/// until a server has removed them.
public struct TokenRevocation: Equatable, Sendable {
    public static let tag = "revoked tokens"
    public static let space = "settings"

    /// All tokens of these users end. Names are compared as bytes.
    public var users: [String]
    /// These tokens end, too.
    public var digests: [TokenDigest]
    /// These tokens stay, although they belong to one of the users.
    public var kept: [TokenDigest]

    public init(users: [String] = [], digests: [TokenDigest] = [], kept: [TokenDigest] = []) {
        (self.users, self.digests, self.kept) = (users, digests, kept)
    }

    public init?(_ fields: [Value]) {
        var rest = fields[...]
        guard rest.popFirst() == .string(Self.tag), let users = Self.texts(rest.popFirst()),
            let digests = Self.texts(rest.popFirst()), let kept = Self.texts(rest.popFirst()), rest.isEmpty
        else { return nil }
        self.init(
            users: users, digests: digests.compactMap { TokenDigest($0) }, kept: kept.compactMap { TokenDigest($0) })
    }

    public var fields: [Value] {
        [.string(Self.tag)] + [users, digests.map(\.text), kept.map(\.text)].map { .list($0.map(Value.string)) }
    }

    /// The digests of the tokens that end, in ascending order.
    public func ended(among tokens: some Sequence<TokenRecord>) -> [TokenDigest] {
        let (named, spared) = (Set(digests), Set(kept))
        return tokens.filter { token in
            named.contains(token.digest)
                || users.contains { $0.utf8.elementsEqual(token.user.utf8) } && !spared.contains(token.digest)
        }.map(\.digest).sorted()
    }

    private static func texts(_ field: Value?) -> [String]? {
        guard case .list(let values)? = field else { return nil }
        return values.compactMap { if case .string(let text) = $0 { text } else { nil } }
    }
}

extension StateMachine {
    /// Removes the tokens that a transaction's tuple names, if it is a server's `TokenRevocation`.
    /// - Returns: whether it is one.
    mutating func revokeTokens(by tuple: [UInt8], in space: String, caller: UnsafeRawBufferPointer) -> Bool {
        guard space.utf8.elementsEqual(TokenRevocation.space.utf8), featureLevel >= FeatureLevels.revocations,
            caller.elementsEqual(Credential.serverName.utf8),
            Array(space.utf8).withUnsafeBytes({ isServersOwn($0) })
        else { return false }
        let decoded = tuple.withUnsafeBytes { bytes -> Tuple? in
            var reader = ByteReader(bytes)
            return try? Tuple(from: &reader)
        }
        guard let revocation = decoded.flatMap({ TokenRevocation($0.fields) }) else { return false }
        for digest in revocation.ended(among: rights.tokens.values) { _ = remove(token: digest) }
        return true
    }
}

import ByteCoding

/// A record by which a server's transaction also ends tokens, which are no tuples: `("revoked tokens", users, digests, kept, spaces)`.
///
/// From `FeatureLevels.revocations` on, apply removes the tokens in place of storing the record. Below that level, the record stays
/// until a server has removed them, and `spaces` has no effect.
public struct TokenRevocation: Equatable, Sendable {
    public static let tag = "revoked tokens"
    public static let space = "settings"
    /// The lease time that servers get for handling the hidden tuples in `spaces`.
    static let postponementMilliseconds: UInt64 = 86_400_000

    /// All tokens of these users end. Names are compared as bytes.
    public var users: [String]
    /// These tokens end, too.
    public var digests: [TokenDigest]
    /// These tokens stay, although they belong to one of the users.
    public var kept: [TokenDigest]
    /// The tuples that the users have delayed or reserved in these spaces stay hidden for at least another day.
    public var spaces: [String]

    public init(users: [String] = [], digests: [TokenDigest] = [], kept: [TokenDigest] = [], spaces: [String] = []) {
        (self.users, self.digests, self.kept, self.spaces) = (users, digests, kept, spaces)
    }

    public init?(_ fields: [Value]) {
        var rest = fields[...]
        guard rest.popFirst() == .string(Self.tag), let users = Self.texts(rest.popFirst()),
            let digests = Self.texts(rest.popFirst()), let kept = Self.texts(rest.popFirst()),
            let spaces = Self.texts(rest.popFirst()), rest.isEmpty
        else { return nil }
        self.init(
            users: users, digests: digests.compactMap { TokenDigest($0) }, kept: kept.compactMap { TokenDigest($0) },
            spaces: spaces)
    }

    public var fields: [Value] {
        [.string(Self.tag)]
            + [users, digests.map(\.text), kept.map(\.text), spaces].map { .list($0.map(Value.string)) }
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
        let users = revocation.users.map { Array($0.utf8) }
        for name in revocation.spaces {
            guard let number = Array(name.utf8).withUnsafeBytes({ tuples.spaces.number(of: $0) }) else { continue }
            postponeReservations(of: users, in: number)
        }
        return true
    }

    /// An end that is a time of day becomes one in lease time, so that an outage does not use up the postponement.
    private mutating func postponeReservations(of users: [[UInt8]], in space: UInt16) {
        var ends: [(id: UInt64, rest: UInt64)] = []
        reservations.forEach(in: space, afterTuple: 0) { id in
            if let found = reservations[id], users.contains(found.caller) { ends.append((id, rest(until: found.end))) }
            return true
        }
        for (id, rest) in ends {
            note(.leased, id)
            reservations.setEnd(of: id, reservationEnd(max(rest, TokenRevocation.postponementMilliseconds)))
        }
    }
}

import Sodium

/// An account is its actor id. Its handle can change, and can pass to another account.
extension RemotePerson {
    /// The same actor under the key of its account.
    /// - Parameters:
    ///   - stored: the stored actor with the same id.
    ///   - isTaken: whether another account has this name as its key or handle.
    package func identified(as stored: RemotePerson?, isTaken: (String) -> Bool) -> RemotePerson {
        var person = self
        person.name = stored?.name ?? (isTaken(handle) ? uniqueKey : handle)
        person.newHandle = person.name == handle ? nil : handle
        person.renamed = handle == stored?.handle ?? person.name ? stored?.renamed ?? 0 : fetched
        person.blockedSince = stored?.blockedSince
        return person
    }

    /// A key that cannot be a handle, such as `bea~3f9a0c12d4e5b677@b.example`.
    private var uniqueKey: String {
        let hash = SHA256.hash(id).prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        return "\(handle.prefix { $0 != "@" })~\(String(hash, radix: 16))\(handle.drop { $0 != "@" })"
    }
}

extension KnownState {
    /// A fetched actor under the key of its account.
    package func identify(_ fetched: RemotePerson) -> RemotePerson {
        fetched.identified(as: person(id: fetched.id), isTaken: isTaken)
    }
}

import BlogIndexing
import BlogModel
import BlogStore
import RecordCoding
import Synchronization
import TupleSpace

/// The key that encrypts the tokens of apps that get push notifications. Mastodon's apps need their token in each message, so a digest is not enough.
///
/// The key's tuple has only copies that are sealed for each server, like the shared certificate. Backups lack the servers' own keys, so they
/// reveal no token. For the same reason a restored site makes a new key, and has to learn the tokens again from the apps.
package final class PushTokenKey: BlogService {
    private static let purpose = Value.string("push tokens")
    package static let template = SealedKey.layout.template([.purpose: purpose])

    package let database: BlogDatabase
    private let own: SharedCertificate.Keys?
    private let members: @Sendable () async -> [[UInt8]]
    /// The key that this server opened last. Its tuple keeps its id when the key is sealed for further members.
    private let opened = Mutex<(tuple: TupleID, key: String)?>(nil)

    package init(
        database: BlogDatabase, own: SharedCertificate.Keys?, members: @escaping @Sendable () async -> [[UInt8]]
    ) {
        self.database = database
        self.own = own
        self.members = members
    }

    /// False without encryption between the servers.
    package var isUsed: Bool { own != nil }

    /// The key; nil if there is none, or if this server has no copy yet.
    package func known(_ consistency: Consistency = .local) async throws -> [UInt8]? {
        try await stored(consistency).flatMap(key(in:)).map { Array($0.utf8) }
    }

    /// The key, which is made if no member has one.
    /// - Throws: `notReady` until another server has sealed a copy for this one.
    package func required() async throws -> [UInt8] {
        if let key = try await known(.linearizable) { return key }
        if let own {
            let (former, members) = (try await stored(.linearizable), await members())
            if former.flatMap(Self.copies)?.isFor(anyOf: members) != true {
                let new = SharedCertificate(Secret(prefix: "").text, from: own, to: members)
                let removal: Transaction.Step =
                    former.map { .take(space: BlogSpaces.settings, .init(exactly: $0.tuple.fields)) }
                    ?? .absent(space: BlogSpaces.settings, .init(Self.template))
                try await database.commitUnlessChanged(
                    BlogTransaction([removal, .write(Self.fields(of: new), to: BlogSpaces.settings)]))
            }
        }
        guard let key = try await known(.linearizable) else { throw BlogError.reading }
        return key
    }

    /// Gives new members a copy of the key.
    package func share() async throws {
        guard let own, let former = try await stored(.local), let key = key(in: former) else { return }
        let members = await members()
        guard Self.copies(former)?.isFor(all: members) == false else { return }
        var transaction = BlogTransaction()
        transaction.replace(
            Template(exactly: former.tuple.fields), in: BlogSpaces.settings,
            with: Self.fields(of: SharedCertificate(key, from: own, to: members)))
        try await database.commitUnlessChanged(transaction)
    }

    private func stored(_ consistency: Consistency) async throws -> StoredTuple? {
        try await server.read(Self.template, from: BlogSpaces.settings, timeout: .none, consistency: consistency).tuple
    }

    private func key(in stored: StoredTuple) -> String? {
        if let known = opened.withLock({ $0 }), known.tuple == stored.id { return known.key }
        // Only servers write the settings, so the key is still good after the server that sealed it was removed.
        guard let own, let key = Self.copies(stored)?.openFromAnySealer(with: own) else { return nil }
        opened.withLock { $0 = (stored.id, key) }
        return key
    }

    private static func copies(_ stored: StoredTuple) -> SharedCertificate? {
        SealedKey.layout.row(stored).flatMap { SharedCertificate(map: $0[.map]) }
    }

    private static func fields(of copies: SharedCertificate) -> [Value] {
        SealedKey.layout.fields {
            switch $0 {
            case .purpose: purpose
            case .map: copies.map
            }
        }
    }
}

extension NotificationService {
    /// The subscriptions of all users, for changing their tokens.
    package func allPushSubscriptions() -> [(user: AccountName, subscription: PushSubscription)] {
        index.read { state in
            state.people.all.lazy.flatMap { person in
                (person.records[.push] ?? [:]).values.compactMap { PushSubscription($0) }.map { (person.name, $0) }
            }
        }
    }

    /// Stores a subscription's token under another key, unless the subscription has changed. Its tuple keeps its id.
    package func replaceToken(of subscription: PushSubscription, by token: [UInt8], for name: AccountName) async throws
    {
        var (new, transaction) = (subscription, BlogTransaction())
        new.token = token
        transaction.replace(
            Template(exactly: subscription.record(of: name).fields), in: BlogSpaces.own,
            with: new.record(of: name).fields)
        try await database.commitUnlessChanged(transaction)
    }
}

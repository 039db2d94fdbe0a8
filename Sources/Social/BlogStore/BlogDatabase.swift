import BlogIndexing
import BlogModel
import Localization
import RecordCoding
import Sodium
import TupleSpace

/// The tuples of the microblog, and the index that this server derives from them. All services read and write here.
///
/// Every action of a user is done in the user's name, under the policies of the spaces (`BlogPolicies`), and only while the user's session exists.
/// Both are checked when the transaction is applied.
@usableFromInline package final class BlogDatabase: Sendable {
    package let store: any SharedTupleStore
    /// The cluster's clock. Use it for every time of day, never this machine's clock.
    @usableFromInline package let clock: BlogClock
    @usableFromInline package let index: BlogIndex
    /// See `Microblog.Settings.foundPosition`.
    let foundPosition: (@Sendable () -> Position)?
    @usableFromInline package let log: FailureLog
    package let upgrade: UpgradeGate
    let limitedIsOpen = Latch()

    package init(
        store: any SharedTupleStore, index: BlogIndex, log: FailureLog,
        foundPosition: (@Sendable () -> Position)? = nil, upgrade: UpgradeGate
    ) {
        self.upgrade = upgrade
        self.store = store
        self.index = index
        self.foundPosition = foundPosition
        self.log = log
        clock = BlogClock(store.clock)
    }

    /// The tuplespace with the rights of a server, for actions that no user may take.
    package var server: any TupleStore { store.acting(as: .user(BlogSpaces.server)) }
    /// The tuplespace with the rights of an operator, who may set policies and register tokens.
    var admin: any TupleStore { store.acting(as: .operator) }

    /// The tuplespace with the rights of a server, and with a user's shares.
    package func server(chargingTo payer: AccountName) -> any TupleStore {
        store.acting(as: .server(chargingTo: payer.text))
    }

    /// Whether a user's share of the memory has room left, as far as this server knows.
    package func hasMemory(for name: AccountName) async throws -> Bool {
        try await server.memory(of: [name.text]).refusal(to: 0) == nil
    }

    // MARK: - The cluster's own secret

    private static let secret = ClusterSecret.layout.template(last: .bytes)

    /// The site's first secret. It signs what gives nobody access, such as the ids of apps, so it stays when `currentSecret` is replaced.
    ///
    /// Anybody can read the secret before there are accounts, so the first account replaces it. The index learns of the new one.
    package func clusterSecret() async throws -> [UInt8] {
        if let known = index.readIfPresent({ $0.settings.secret }) { return known }
        let steps: [Transaction.Step] = [
            .absent(space: BlogSpaces.settings, .init(Self.secret)),
            .write(ClusterSecret.fields(bytes: .bytes(Secret.bytes())), to: BlogSpaces.settings),
        ]
        do {
            try await commit(BlogTransaction(steps))
        } catch let failure as Failure where failure.code == .statementFailed {
            // Another server wrote the secret first.
        }
        let found = try await server.read(
            Self.secret, from: BlogSpaces.settings, timeout: .none, consistency: .linearizable)
        guard let bytes = ClusterSecret.layout.row(found.tuple)?[.bytes].bytes else {
            throw BlogError(.notReady, "The cluster’s secret is missing.")
        }
        return bytes
    }

    /// Replaces the secret, because anybody could read the old one.
    package static func renewSecret() -> [Transaction.Step] {
        [
            .takeIfAny(space: BlogSpaces.settings, .init(secret)),
            .write(ClusterSecret.fields(bytes: .bytes(Secret.bytes())), to: BlogSpaces.settings),
        ]
    }

}

extension Secret {
    /// 256 random bits.
    package static func bytes() -> [UInt8] { RandomBytes.make(32) }
}

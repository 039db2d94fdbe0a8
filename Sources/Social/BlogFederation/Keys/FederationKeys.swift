import BlogActions
import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Federation
import IndexRuntime
import RecordCoding
import Synchronization
import TupleSpace

/// The site's key, and the replaced ones that other instances may still have.
package struct KeyRing: Sendable {
    /// The id of the current key's tuple.
    package let id: TupleID
    package let current: SigningKey
    /// The newest comes first.
    package let former: [SigningKey]
}

/// Makes, replaces and erases the keys with which the site signs for other instances.
package final class FederationKeys: BlogService {
    package let database: BlogDatabase
    private let federation: FederationService
    private let makeKey: @Sendable () -> SigningKey?
    /// The opened keys, with the ids of the former keys' tuples. Each request to another instance needs them.
    private let opened = Mutex<(ring: KeyRing, former: [TupleID])?>(nil)

    private static let space = BlogSpaces.settings
    private static let anyFormer = FormerFederationKey.layout.template()

    package init(database: BlogDatabase, federation: FederationService, makeKey: @escaping @Sendable () -> SigningKey?)
    {
        self.database = database
        self.federation = federation
        self.makeKey = makeKey
    }

    /// The id of the current key's tuple; nil until a server has made it.
    package var currentID: TupleID? { index.read { $0.federation.sealedKey.id } }

    /// - Returns: nil until a server has made the first key.
    package func ring() async throws -> KeyRing? {
        if let ring = opened.withLock({ $0?.ring }), ring.id == currentID { return ring }
        return try await refreshedRing()
    }

    /// Like `ring()`, but also notices that former keys were erased or restored.
    package func refreshedRing() async throws -> KeyRing? {
        while let id = currentID {
            let stored = try await database.readAll(Self.anyFormer, from: Self.space)
            if let known = opened.withLock({ $0 }), known.ring.id == id, known.former == stored.map(\.id) {
                return known.ring
            }
            guard let current = try await federation.signingKey() else { return nil }
            let secrets = stored.isEmpty ? [] : try await database.allSecrets()
            guard id == currentID else { continue }
            let former = stored.reversed().compactMap { tuple -> SigningKey? in
                let sealed = FormerFederationKey.layout.row(tuple)?[.sealed].bytes ?? []
                return secrets.lazy.compactMap { SigningKey(sealed: sealed, $0) }.first
            }
            // The tuples may be ahead of the index.
            let ring = KeyRing(id: id, current: current, former: former.filter { $0.publicKey != current.publicKey })
            opened.withLock { $0 = (ring, stored.map(\.id)) }
            return ring
        }
        return nil
    }

    // MARK: - Changes

    func makeFirst() async throws {
        guard currentID == nil else { return }
        let write = try await step(toWriteKeySealedWith: database.currentSecret())
        try await database.commitUnlessChanged(
            BlogTransaction([.absent(space: Self.space, .init(FederationService.keyTemplate)), write]))
    }

    /// The steps that put a new key in the place of the current one, and keep that as a former key. It needs no index.
    /// - Returns: no steps if the site has no key.
    package func steps(toReplaceKeyWith secret: [UInt8]) async throws -> [Transaction.Step] {
        let found = try await server.read(
            FederationService.keyTemplate, from: Self.space, timeout: .none, consistency: .linearizable)
        guard let old = FederationKey.layout.row(found.tuple) else { return [] }
        let now = try await database.clusterTime()
        let former = FormerFederationKey.layout.fields {
            switch $0 {
            case .sealed: old[.sealed]
            case .replaced: .unsigned(now.milliseconds)
            }
        }
        return [
            .take(space: Self.space, .init(exactly: old.fields)), .write(former, to: Self.space),
            try await step(toWriteKeySealedWith: secret),
        ]
    }

    private func step(toWriteKeySealedWith secret: [UInt8]) async throws -> Transaction.Step {
        // A thread of low priority takes minutes on a busy machine.
        let thread = BackgroundThread(named: "federation key", limit: 1, niceness: 0)
        guard let key = try await thread.run(makeKey) else { throw BlogDatabase.notSaved }
        return .write(FederationKey.fields(sealed: .bytes(key.sealed(secret))), to: Self.space)
    }

    /// Erases the former keys whose time is over, and the progress of all instances with the last one. That time begins
    /// anew when federation is turned on, because no instance could take the new key before.
    func eraseExpired(_ permit: JobPermit) async throws {
        let (setting, id) = index.read { ($0.federation.setting, $0.federation.settingID) }
        guard setting?.state == .on, let id else { return }
        let stored = try await database.readAll(Self.anyFormer, from: Self.space)
        let expired = stored.filter { tuple in
            let replaced = WallTime(milliseconds: FormerFederationKey.layout.row(tuple)?[.replaced].unsigned ?? 0)
            return max(replaced, clock.time(of: id)) + .milliseconds(KeyHandover.formerKeyMilliseconds) <= permit.time
        }
        guard !expired.isEmpty else { return }
        if expired.count == stored.count { try await database.takeAll(KeyHandover.template(), FederationSpaces.hosts) }
        for tuple in expired { _ = try await server.take(tuple.id, from: Self.space) }
    }
}

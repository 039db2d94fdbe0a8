@testable import BlogFederation
@testable import BlogOperations
import BlogStore
import Federation
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("The site's replaced keys")
struct FederationKeyTests {
    private func replace(_ blog: Microblog) async throws -> KeyRing {
        _ = try await blog.secrets.replace(byOperator: "olga")
        try await blog.database.catchUp(.linearizable)
        return try #require(try await blog.federationKeys.ring())
    }

    @Test("are erased after a year, but not while federation is off", arguments: [true, false])
    func erasure(isOn: Bool) async throws {
        try await FederatedMicroblog.use { site in
            // The fixture's key is not a real one.
            _ = try await replace(site.blog)
            let (ring, keys) = (try await replace(site.blog), site.blog.federationKeys)
            try await site.blog.keyHandovers.list(["b.example"], key: ring.id)
            if !isOn { try await site.federationAdmin.turnOff(byOperator: "olga") }
            for (time, count) in [(TimeSpan.days(364), 1), (.days(366), isOn ? 0 : 1)] {
                try await keys.eraseExpired(site.blog.database.permit(at: site.blog.clock.now + time))
                #expect(try await keys.refreshedRing()?.former.count == count)
                #expect(try await site.blog.keyHandovers.unfinished(key: ring.id).count == count)
            }
        }
    }

    @Test("survive the restore of an earlier backup")
    func restore() async throws {
        try await FederatedMicroblog.use { site in
            let first = try await replace(site.blog)
            let backup = try await TestBackup(of: site.test.store)
            let (second, third) = (try await replace(site.blog), try await replace(site.blog))
            let later = try await site.blog.restoring.latestState().encoded(site.blog.database.clusterSecret())
            try await backup.restore(later: later) { blog in
                try await blog.database.catchUp(.linearizable)
                let ring = try #require(try await blog.federationKeys.refreshedRing())
                #expect(ring.current.publicKey == third.current.publicKey)
                #expect(ring.former.map(\.publicKey) == [second, first].map(\.current.publicKey))
            }
        }
    }
}

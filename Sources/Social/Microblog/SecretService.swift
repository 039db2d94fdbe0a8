import BlogStore
import Localization
import RecordCoding
import TupleSpace

/// The result of `SecretService.replace`.
package struct SecretReplacement: Equatable, Sendable {
    /// The first secret has version 1.
    package var version: Int
    /// Invitations, password links and other things that work once.
    package var endedLinks = 0
    package var endedSubscriptions = 0
    /// The apps whose tokens were stored for their push messages.
    package var signedOutApps = 0
    package var replacesFederationKey = false
}

/// The secrets with which the site signs, and their replacement after somebody got a copy of its data.
package struct SecretService: BlogService {
    package let database: BlogDatabase
    let federationKeys: FederationKeys

    /// The first secret. It signs what gives nobody access, such as the ids of apps, so it is never replaced.
    package func first() async throws -> [UInt8] { try await database.clusterSecret() }

    /// The secret for everything that gives access.
    package func current() async throws -> [UInt8] { try await database.currentSecret() }

    /// The current secret, as far as this server knows it.
    package var knownCurrent: [UInt8]? { database.knownCurrentSecret }

    /// Each step is safe to repeat, so an operator runs this again if it fails.
    package func replace(byOperator who: AccountName) async throws -> SecretReplacement {
        guard try await database.isSetUp(.linearizable) else {
            throw BlogError(.invalid, "There are no accounts yet, so there are no secrets to replace.")
        }
        var result = SecretReplacement(version: try await database.allSecrets().count + 1)
        let (space, number) = (BlogSpaces.settings, Value.int(Int64(result.version)))
        let secret = Secret.bytes()
        var transaction = BlogTransaction([
            .absent(space: space, .init(SecretVersion.layout.template([.number: number]))),
            .write(SecretVersion.fields(number: number, bytes: .bytes(secret)), to: space),
            .takeIfAny(space: space, .init(PushTokenKey.template)),
            .auditEntry("replace secrets", who, "", "\(result.version)"),
        ])
        let newKey = try await federationKeys.steps(toReplaceKeyWith: secret)
        transaction.add(contentsOf: newKey)
        result.replacesFederationKey = !newKey.isEmpty
        try await database.submit(transaction)
        result.endedLinks = try await database.dropOneTimeRecords()
        try await endPushSubscriptions(&result)
        return result
    }

    /// Push services accept only the key with which a device subscribed, and that key follows from the secret.
    private func endPushSubscriptions(_ result: inout SecretReplacement) async throws {
        for stored in try await database.readAll(PersonalRecord.Kind.push.template(), from: BlogSpaces.own) {
            guard let record = PersonalRecord(stored.tuple.fields), let subscription = PushSubscription(record) else {
                continue
            }
            let template = SessionRecord.template(digest: subscription.session, of: record.by, kind: .application)
            let ended = try await server.takeAll(template, from: BlogSpaces.sessions, page: Page(limit: 1))
            result.signedOutApps += ended.tuples.count
            await database.tell(record.by, of: .secretsReplaced, key: UInt64(result.version))
            _ = try await server.take(stored.id, from: BlogSpaces.own)
            result.endedSubscriptions += 1
        }
    }
}

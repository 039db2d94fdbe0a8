import Federation
import TupleSpace

// The layouts of the tuples whose types are in the module `Federation`, which knows neither accounts nor restores.

extension OutboxEntry {
    enum Column: CaseIterable { case writer, action, object, post, map }
    static let layout = RecordLayout<Column>(
        nil, in: FederationSpaces.out, limits: .servers(.full, .passing),
        onAccountDeletion: .keep(because: "it must still be delivered"),
        afterRestore: .fromBackup)
}

extension HostRecord {
    enum Column: CaseIterable { case host, sent, failures, nextTry, silentSince }
    static let layout = RecordLayout<Column>(
        "host", in: FederationSpaces.hosts, limits: .servers(.small, .onePer("host")), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension LateRecord {
    enum Column: CaseIterable { case host, entry, failures, nextTry }
    static let layout = RecordLayout<Column>(
        "late", in: FederationSpaces.hosts, limits: .servers(.small, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension SettledRecord {
    enum Column: CaseIterable { case entry, nextTry }
    static let layout = RecordLayout<Column>(
        "settled", in: FederationSpaces.hosts, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension HeardRecord {
    enum Column: CaseIterable { case host }
    static let layout = RecordLayout<Column>(
        "heard", in: FederationSpaces.hosts, limits: .servers(.small, .onePer("host")), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension RefusalRecord {
    enum Column: CaseIterable { case host, reason, count, latest }
    static let layout = RecordLayout<Column>(
        "refused", in: FederationSpaces.hosts, limits: .servers(.medium, .onePer("host and reason")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)
}

extension DeferredActivity {
    enum Column: CaseIterable { case sender, digest, map }
    static let layout = RecordLayout<Column>(
        "deferred", in: FederationSpaces.hosts, limits: .servers(.full, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension RemotePerson {
    enum Column: CaseIterable { case id, name, map }
    static let layout = RecordLayout<Column>(
        nil, in: FederationSpaces.people, limits: .servers(.full, .onePer("remote actor")),
        onAccountDeletion: .unaffected,
        afterRestore: .custom("actors whom a block or rule names come from the latest state"))
}

extension RemoteFollow {
    enum Column: CaseIterable { case follower, followed, id }
    static let layout = RecordLayout<Column>(
        "follow", at: 3, in: FederationSpaces.people, limits: .servers(.small, .onePer("follow")),
        onAccountDeletion: .remove(whereNamedIn: [.follower, .followed]),
        afterRestore: .ifInLatestState)

    static func removal(of followed: AccountName, by follower: AccountName) -> Transaction.Step {
        .takeIfAny(
            space: FederationSpaces.people, .init(template(of: followed.text, by: follower.text)))
    }
}

extension HostRule {
    enum Column: CaseIterable { case target, rule, comment }
    static let layout = RecordLayout<Column>(
        nil, in: FederationSpaces.rules, limits: .servers(.large, .onePer("target")), onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)

    static let anyRule = layout.template()

    static func template(for host: String) -> Template { layout.template([.target: .string(host)]) }
}

extension Relay {
    enum Column: CaseIterable { case inbox, map }
    static let layout = RecordLayout<Column>(
        "relay", in: BlogSpaces.settings, limits: .servers(.medium, .onePer("relay")), onAccountDeletion: .unaffected,
        afterRestore: .ifInLatestState)
}

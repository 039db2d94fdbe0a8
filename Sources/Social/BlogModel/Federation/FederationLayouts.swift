import Federation
import RecordCoding
import TupleSpace

// The layouts of the tuples whose types are in the module `Federation`, which knows neither accounts nor restores.

extension OutboxEntry {
    package static let layout = RecordLayout(
        format, in: FederationSpaces.out, limits: .servers(.full, .passing),
        onAccountDeletion: .keep(because: "it must still be delivered"),
        afterRestore: .fromBackup)
}

extension HostRecord {
    static let layout = RecordLayout(
        format, in: FederationSpaces.hosts, limits: .servers(.small, .onePer("host")), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension LateRecord {
    static let layout = RecordLayout(
        format, in: FederationSpaces.hosts, limits: .servers(.small, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension ReachedRecord {
    static let layout = RecordLayout(
        format, in: FederationSpaces.hosts, limits: .servers(.small, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension SettledRecord {
    static let layout = RecordLayout(
        format, in: FederationSpaces.hosts, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension HeardRecord {
    static let layout = RecordLayout(
        format, in: FederationSpaces.hosts, limits: .servers(.small, .onePer("host")), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension KeyHandover {
    static let layout = RecordLayout(
        format, in: FederationSpaces.hosts, limits: .servers(.small, .onePer("host")), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension RefusalRecord {
    static let layout = RecordLayout(
        format, in: FederationSpaces.hosts, limits: .servers(.medium, .onePer("host and reason")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)
}

extension DeferredActivity {
    static let layout = RecordLayout(
        format, in: FederationSpaces.hosts, limits: .servers(.full, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

extension RemotePerson {
    package static let layout = RecordLayout(
        format, in: FederationSpaces.people, limits: .servers(.full, .onePer("remote actor")),
        onAccountDeletion: .unaffected,
        afterRestore: .custom("actors whom a block or rule names come from the latest state"))
}

extension RemoteFollow {
    package static let layout = RecordLayout(
        format, in: FederationSpaces.people, limits: .servers(.small, .onePer("follow")),
        onAccountDeletion: .remove(whereNamedIn: [.follower, .followed]),
        afterRestore: .ifInLatestState)

    package static func removal(of followed: AccountName, by follower: AccountName) -> Transaction.Step {
        .takeIfAny(
            space: FederationSpaces.people, .init(template(of: followed.text, by: follower.text)))
    }
}

extension SentID {
    static let layout = RecordLayout(
        format, in: FederationSpaces.people, limits: .servers(.tiny, .onePer("restored follow or block")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .custom("written with its follow or block"))
}

extension HostRule {
    static let layout = RecordLayout(
        format, in: FederationSpaces.rules, limits: .servers(.large, .onePer("target")), onAccountDeletion: .unaffected,
        afterRestore: .fromLatestState)

    package static let anyRule = layout.template()

    package static func template(for host: String) -> Template { layout.template([.target: .string(host)]) }
}

extension Relay {
    static let layout = RecordLayout(
        format, in: BlogSpaces.settings, limits: .servers(.medium, .onePer("relay")), onAccountDeletion: .unaffected,
        afterRestore: .ifInLatestState)
}

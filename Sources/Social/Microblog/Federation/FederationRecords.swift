import Federation
import TupleSpace

/// The cluster's signing key, encrypted.
enum FederationKey {
    enum Column: CaseIterable { case sealed }
    static let layout = RecordLayout<Column>(
        "federation key", in: BlogSpaces.settings, limits: .servers(.small, .one), onAccountDeletion: .unaffected,
        afterRestore: .replacedFromLatestState)
}

/// Says for a while that something has happened, such as an activity or a post's deletion. The digest tells what.
enum FederationMark {
    enum Column: CaseIterable { case digest }
    static let layout = RecordLayout<Column>(
        nil, in: FederationSpaces.marks, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    static func template(_ digest: [UInt8]) -> Template { layout.template([.digest: .bytes(digest)]) }
}

/// Tells the server that will store a post of a reply to it. The digest is of the post's address.
enum AwaitedParent {
    enum Column: CaseIterable { case digest, reply }
    static let layout = RecordLayout<Column>(
        nil, in: FederationSpaces.marks, limits: .servers(.small, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// Leads from the digest of an activity's id to the fields of its `Fact`, because an `Undo` may name only the id.
enum UndoRecord {
    enum Column: CaseIterable { case digest, fields }
    static let layout = RecordLayout<Column>(
        "fact", at: 1, in: FederationSpaces.marks, limits: .servers(.small, .passing),
        onAccountDeletion: .keep(because: "it expires by itself"),
        afterRestore: .fromBackup)
}

/// When remote posts were last checked for their age.
enum LastSweep {
    static let layout = RecordLayout<TimeColumn>(
        "swept", in: FederationSpaces.hosts, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// Says that no remote post has a lease of an earlier release.
enum LeasesRemoved {
    static let layout = RecordLayout<NoColumns>(
        "leases removed", in: FederationSpaces.hosts, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// Says that the domain of the accounts does not redirect to this site.
enum MissingRedirect {
    static let layout = RecordLayout<NoColumns>(
        "no redirect", in: FederationSpaces.hosts, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

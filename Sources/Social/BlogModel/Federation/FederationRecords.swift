import Federation
import RecordCoding
import Sodium
import TupleSpace

/// The cluster's signing key, encrypted.
package enum FederationKey {
    package enum Column: Int, CaseIterable { case sealed }
    package static let layout = RecordLayout<Column>(
        "federation key", in: BlogSpaces.settings, limits: .servers(.small, .one), onAccountDeletion: .unaffected,
        afterRestore: .replacedFromLatestState)

    package static func fields(sealed: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .sealed: sealed
            }
        }
    }
}

/// A replaced signing key, encrypted. Some instances take a new key only from a request that the old one has signed.
package enum FormerFederationKey {
    package enum Column: Int, CaseIterable { case sealed, replaced }
    package static let layout = RecordLayout<Column>(
        "former federation key", in: BlogSpaces.settings,
        limits: .servers(.small, .onePer("replacement of the secrets")), onAccountDeletion: .unaffected,
        afterRestore: .addedFromLatestState)
}

/// An expiring marker of a received activity or a deleted post, found by its digest.
package enum FederationMark {
    package enum Column: Int, CaseIterable { case digest }
    package static let layout = RecordLayout<Column>(
        nil, in: FederationSpaces.marks, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static func fields(digest: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .digest: digest
            }
        }
    }

    package static func template(_ digest: [UInt8]) -> Template { layout.template([.digest: .bytes(digest)]) }

    /// The digest that records a post that was received or deleted before. The digest of an activity is not enough,
    /// because instances send a post again in another activity.
    package static func digest(ofPost uri: String) -> [UInt8] { SHA256.hash("post \(uri)") }

    /// The steps that keep a deleted post from being stored again for some time.
    package static func steps(toMarkDeleted uri: String, for lease: TimeSpan) -> [Transaction.Step] {
        let mark = [Value.bytes(digest(ofPost: uri))]
        return [
            .takeIfAny(space: FederationSpaces.marks, .init(exactly: mark)),
            .write(mark, to: FederationSpaces.marks, lease: .lasting(lease)),
        ]
    }
}

/// Tells the server that will store a post of a reply to it. The digest is of the post's address.
package enum AwaitedParent {
    package enum Column: Int, CaseIterable { case digest, reply }
    package static let layout = RecordLayout<Column>(
        nil, in: FederationSpaces.marks, limits: .servers(.small, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// Leads from the digest of an activity's id to the fields of its `Fact`, because an `Undo` may name only the id.
package enum UndoRecord {
    package enum Column: Int, CaseIterable { case digest, fields }
    package static let layout = RecordLayout<Column>(
        "fact", at: 1, in: FederationSpaces.marks, limits: .servers(.small, .passing),
        onAccountDeletion: .keep(because: "it expires by itself"),
        afterRestore: .fromBackup)

    package static func fields(digest: Value, fields: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .digest: digest
            case .fields: fields
            }
        }
    }
}

/// When remote posts were last checked for their age.
package enum LastSweep {
    package static let layout = RecordLayout<TimeColumn>(
        "swept", in: FederationSpaces.hosts, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// Says that no remote post has a lease of an earlier release.
package enum LeasesRemoved {
    package static let layout = RecordLayout<NoColumns>(
        "leases removed", in: FederationSpaces.hosts, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

/// Says that the domain of the accounts does not redirect to this site.
package enum MissingRedirect {
    package static let layout = RecordLayout<NoColumns>(
        "no redirect", in: FederationSpaces.hosts, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
}

import Localization
import RecordCoding
import TupleSpace

/// Says that a user has left a collection. Only servers write it, so the owner's programs cannot put the user back.
package struct CollectionRefusal: Hashable, Sendable {
    package var user: AccountName
    package var owner: AccountName
    package var collection: TupleID

    package enum Column: Int, CaseIterable { case user, owner, collection }
    package static let layout = RecordLayout<Column>(
        "left collection", in: BlogSpaces.settings, limits: .servers(.tiny, .onePer("collection and account")),
        onAccountDeletion: .remove(whereNamedIn: [.user, .owner]), afterRestore: .addedFromLatestState)

    package init(by user: AccountName, of collection: TupleID, owner: AccountName) {
        self.user = user
        self.owner = owner
        self.collection = collection
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let user = row[.user].name, let owner = row[.owner].name,
            let collection = row[.collection].tupleID
        else { return nil }
        self.init(by: user, of: collection, owner: owner)
    }

    package static func template(by user: AccountName? = nil, of collection: TupleID? = nil, owner: AccountName)
        -> Template
    {
        layout.template([.user: user.map { .name($0) }, .owner: .name(owner), .collection: collection.map { .id($0) }])
    }

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .user: .name(user)
            case .owner: .name(owner)
            case .collection: .id(collection)
            }
        }
    }

    package var removal: Transaction.Step { .takeIfAny(space: Self.layout.space, .init(exactly: fields)) }
    package var steps: [Transaction.Step] { [removal, .write(fields, to: Self.layout.space)] }
}

/// Notifies the people in a collection that it now says something else about them. The collection keeps its id, so the notification needs this
/// tuple's.
package struct CollectionUpdate: Hashable, Sendable {
    package var owner: AccountName
    package var collection: TupleID

    package enum Column: Int, CaseIterable { case owner, collection }
    package static let layout = RecordLayout<Column>(
        "changed collection", in: BlogSpaces.settings, limits: .servers(.tiny, .onePer("collection")),
        onAccountDeletion: .remove(whereNamedIn: [.owner]), afterRestore: .fromBackup)

    package init(of collection: TupleID, owner: AccountName) {
        self.owner = owner
        self.collection = collection
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let owner = row[.owner].name, let collection = row[.collection].tupleID
        else { return nil }
        self.init(of: collection, owner: owner)
    }

    private var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .owner: .name(owner)
            case .collection: .id(collection)
            }
        }
    }

    package var template: Template { Template(exactly: fields) }

    /// The steps that replace the former notification.
    package var steps: [Transaction.Step] {
        [.takeIfAny(space: Self.layout.space, .init(template)), .write(fields, to: Self.layout.space)]
    }
}

/// The refusals and updates of all collections, each with the id of its tuple.
package struct CollectionMarks: Sendable {
    package var refusals: [CollectionRefusal: TupleID] = [:]
    package var updates: [CollectionUpdate: TupleID] = [:]

    package init() {}
}

/// The reason why somebody cannot be in a collection.
package enum CollectionObstacle: Sendable {
    case noAccount, remote, unwilling, blockedByOwner, hasLeft

    package func error(about name: AccountName) -> BlogError {
        switch self {
        case .noAccount: BlogError(.invalid, "\(name) has no active account here.")
        case .remote:
            BlogError(.invalid, "\(name) is on another instance, and this site cannot ask them for their consent.")
        case .unwilling: BlogError(.invalid, "\(name) does not want to be in collections.")
        case .blockedByOwner: BlogError(.invalid, "You blocked \(name).")
        case .hasLeft: BlogError(.invalid, "\(name) has left this collection, and cannot be added again.")
        }
    }
}

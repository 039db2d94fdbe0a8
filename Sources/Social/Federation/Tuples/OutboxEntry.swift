import RecordCoding
import TupleSpace

/// An action of a local user that other instances must learn of: `(writer, action, object, post, map)` in
/// `FederationSpaces.out`.
///
/// The tuple is written in the same transaction as the action. It says only what happened. The activity is built from
/// the current data when it is delivered.
package struct OutboxEntry: Hashable, Sendable, Identifiable {
    package enum Column: Int, CaseIterable { case writer, action, object, post, map }
    package static let format = RecordFormat<Column>(nil)

    package enum Action: String, Sendable, CaseIterable {
        // The object is the post.
        case post, edit
        /// The post was deleted a moment ago, and nobody else learns of it yet. After a minute, the sender replaces the tuple by one with `delete`.
        case deleting
        case delete
        // The object is the tuple that says so. A boost or like also names the post.
        case boost, like, follow, block
        case undoBoost = "undo boost"
        case undoLike = "undo like"
        case undoFollow = "undo follow"
        case undoBlock = "undo block"
        /// The object is the tuple with the follow.
        case accept, reject
        /// The person's profile changed. The object is the account.
        case profile
        /// The person deleted the account, which is the object.
        case deleteAccount = "delete account"
        /// The person has moved to another account. The object is the tuple that says so.
        case move
        /// A local user reported remote actors or posts. The object is the report. Its `person` stays secret: the
        /// instance actor sends it.
        case report
        /// The totals of the post's poll or its approvals have changed, but it was not edited. The object is the post.
        case refresh
        /// The object is the post.
        case pin, unpin
        /// `post` has the poll, and the subject is one chosen option.
        case vote
        /// The object is the quote, and `post` the quoted post.
        case requestQuote = "request quote"
        // The object is the local post, and the subject is the id of the quote or reply.
        case acceptQuote = "accept quote"
        case rejectQuote = "reject quote"
        case revokeQuote = "revoke quote"
        case acceptReply = "accept reply"
        case rejectReply = "reject reply"
        /// The subject is another actor's signed activity about a reply to `post`. `uri` is the reply's id, unless it was deleted.
        case forward

        /// Whether only servers, and not users, may write such entries. Servers check them first, because a deletion
        /// cannot be undone on other instances.
        package var isForServers: Bool {
            switch self {
            case .deleting, .delete, .accept, .reject, .profile, .deleteAccount, .move, .report, .refresh, .acceptQuote,
                .rejectQuote, .revokeQuote, .acceptReply, .rejectReply, .forward:
                true
            case .post, .edit, .boost, .like, .follow, .block, .undoBoost, .undoLike, .undoFollow, .undoBlock, .pin,
                .unpin, .vote, .requestQuote:
                false
            }
        }
    }

    /// The id of the tuple. Ids ascend in the order of the log.
    package var id: TupleID
    /// The user name of the local user.
    package var person: String
    /// Whether the transaction ran with the rights of a server. Users can write only tuples that begin with their own name.
    package var isByServer: Bool
    /// A secret that proves that a server made the entry for the user. Users cannot read the outbox, so their programs
    /// cannot copy it. The sender delivers at most `FederationLimits.entriesPerHour` unsealed entries of a user.
    package var seal: UInt64?
    package var action: Action
    /// The id of the post, tuple or account: see `Action`.
    package var object: TupleID
    /// The post that is liked or boosted; 0 for other actions.
    package var post = TupleID(0)
    /// The full names of the only remote actors who get the activity. If it is empty, `Recipients` decides.
    package var to: [String] = []
    /// Whether a deletion goes to the person's followers, in addition to the people in `to`.
    package var isForFollowers = false
    /// The full names of the remote actors whom a deleted public post addressed. The index no longer knows them.
    package var mentioned: [String] = []
    /// The id of the activity that is accepted or rejected; nil if unknown.
    package var uri: String?
    /// See `Action`.
    package var subject: String?

    /// - Parameters:
    ///   - id: the id of the tuple; 0 for an entry that is not written yet.
    ///   - object: 0 if only the transaction knows it: see `step(object:)`.
    package init(
        _ action: Action, by person: String, isByServer: Bool = false, id: TupleID = TupleID(0),
        object: TupleID = TupleID(0)
    ) {
        self.action = action
        self.person = person
        self.isByServer = isByServer
        self.id = id
        self.object = object
    }

    /// Whether this is about one follow: the follow itself, its end, or the response to it.
    var isAboutFollow: Bool { [.follow, .undoFollow, .accept, .reject].contains(action) && !to.isEmpty }

    /// Returns nil also for an entry that its writer may not write, and for a user's oversized one.
    package init?(_ stored: StoredTuple) {
        guard let row = Self.format.row(stored.tuple.fields), let writer = row[.writer].text,
            let action = row[.action].text.flatMap(Action.init),
            let object = row[.object].tupleID, let post = row[.post].tupleID, case .map(let entries) = row[.map]
        else { return nil }
        let isByServer = writer == Credential.serverName
        guard let person = isByServer ? entries["by"]?.text : writer, isByServer || !action.isForServers else {
            return nil
        }
        self.init(action, by: person, isByServer: isByServer, id: stored.id, object: object)
        self.post = post
        to = entries["to"]?.elements.compactMap(\.text) ?? []
        isForFollowers = entries["followers"] == .bool(true)
        if isByServer { mentioned = entries["mentioned"]?.elements.compactMap(\.text) ?? [] }
        subject = entries["subject"]?.text
        uri = entries["uri"]?.text
        seal = entries["seal"]?.id
        guard isByServer || textBytes <= FederationLimits.entryBytes else { return nil }
    }

    /// An estimate of the memory that the texts take.
    private var textBytes: Int {
        to.reduce((subject?.utf8.count ?? 0) + (uri?.utf8.count ?? 0)) { $0 + 64 + $1.utf8.count }
    }

    /// Finds all entries.
    package static let template = format.template()

    /// Finds the entries with the same writer, action and object.
    package var sameAction: Template {
        Self.format.template([.writer: .string(writer), .action: .string(action.rawValue), .object: .id(object)])
    }

    private var writer: String { isByServer ? Credential.serverName : person }

    package var fields: [Value] {
        Self.format.fields {
            switch $0 {
            case .writer: .string(writer)
            case .action: .string(action.rawValue)
            case .object: .id(object)
            case .post: .id(post)
            case .map:
                .map([
                    "by": isByServer ? .string(person) : nil, "to": Self.list(to),
                    "followers": isForFollowers ? .bool(true) : nil, "uri": uri.map { .string($0) },
                    "seal": seal.map { .id($0) }, "subject": subject.map { .string($0) },
                    "mentioned": Self.list(mentioned),
                ])
            }
        }
    }

    private static func list(_ names: [String]) -> Value? { names.isEmpty ? nil : .list(names.map { .string($0) }) }

    /// Writes the entry.
    /// - Parameter object: the id of a post or tuple that an earlier step of the same transaction writes, finds or takes. If nil, `self.object` counts.
    package func step(object: Transaction.Field? = nil) -> Transaction.Step {
        var written = fields.map { Transaction.Field.value($0) }
        if let object { written[Self.format.position(of: .object)] = object }
        let lease = action == .forward ? FederationLimits.forwardMilliseconds : FederationLimits.outboxMilliseconds
        return .write(space: FederationSpaces.out, .init(written), lease: .milliseconds(lease))
    }
}

/// Decides which instances receive an activity. The result follows from the current followers, so nothing is stored for
/// an unreachable instance.
package protocol Recipients {
    /// The instances that must receive the activity, by the hosts in the ids of their people.
    func hosts(for entry: OutboxEntry) -> Set<String>
    /// Whether one instance must receive the activity. This is cheaper than `hosts(for:)`.
    func isRecipient(_ host: String, of entry: OutboxEntry) -> Bool
    /// The matters whose earlier activities an instance must have stored before it gets this one, such as the parent of a reply.
    func prerequisites(of entry: OutboxEntry) -> [Matter]
}

extension Recipients {
    package func prerequisites(of entry: OutboxEntry) -> [Matter] { [] }
}

import BlogModel
import BlogStore
import Federation
import RecordCoding
import Sodium
import TupleSpace

/// Undoes remote follows, likes, boosts and blocks.
///
/// An `Undo` may name only an id. A follow has its id in `RemoteFollow`. The others have an `UndoRecord`.
extension InboxService {
    static let undoRecords = UndoRecord.layout.template(matching: [.digest: .type(.bytes)])

    private static func undoKey(of id: String, by person: RemotePerson) -> Value {
        .bytes(SHA256.hash("activity \(person.id) \(id)"))
    }

    private static func undoRecord(of id: String, by person: RemotePerson) -> Template {
        UndoRecord.layout.template([.digest: undoKey(of: id, by: person)])
    }

    /// The steps that let an `Undo` find a fact by the id of its activity.
    static func steps(toRecord fact: Fact, of activity: VerifiedActivity) -> [Transaction.Step] {
        guard !activity.id.isEmpty else { return [] }
        let fields = UndoRecord.fields(
            digest: undoKey(of: activity.id, by: activity.person), fields: .list(fact.fields))
        return [.write(fields, to: FederationSpaces.marks, lease: .milliseconds(FederationLimits.undoMilliseconds))]
    }

    func undo(_ id: String, _ activity: VerifiedActivity) async throws -> Transaction {
        let name = activity.person.name
        let record = Self.undoRecord(of: id, by: activity.person)
        let follow = RemoteFollow.layout.template([.follower: .string(name), .id: .string(id)])
        let stored = try await server.read(record, from: FederationSpaces.marks, timeout: .none, consistency: .local)
        if case .list(let fields)? = UndoRecord.layout.row(stored.tuple)?[.fields], let fact = Fact(fields) {
            return undo(fact, id: id, activity)
        }
        let link = try await server.read(follow, from: FederationSpaces.people, timeout: .none, consistency: .local)
        if let followed = RemoteFollow.layout.row(link.tuple)?[.followed].name {
            return undo(.follow(by: AccountName(name), followed), id: id, activity)
        }
        // The activity has not arrived yet. These steps fail if another server has just applied it.
        let checks: [Transaction.Step] = [
            .absent(space: FederationSpaces.marks, .init(record)),
            .absent(space: FederationSpaces.people, .init(follow)),
        ]
        return Transaction([.init(.always, checks + SeenActivity.steps(toUndoInAdvance: id, once: activity.digest))])
    }

    func undo(_ fact: Fact, id: String, _ activity: VerifiedActivity) -> Transaction {
        var more: [Transaction.Step] = [
            .takeIfAny(space: FederationSpaces.marks, .init(Self.undoRecord(of: id, by: activity.person)))
        ]
        var records: [PersonalRecord] = []
        switch fact {
        case .follow(let name, let followed):
            more.append(RemoteFollow.removal(of: followed, by: name))
            records = [
                .approvedFollower(by: followed, user: .name(name)), .heldFollower(by: followed, user: .name(name)),
            ]
            let end = [Value.bytes(Self.end(ofFollowOf: followed, by: name))]
            more.append(.write(end, to: FederationSpaces.marks, lease: .lasting(Self.lateWindow)))
        case .boost(let name, let post, _): records = [.closedBoost(of: post, by: name)]
        case .favourite, .reply, .details, .edit, .quote, .quotePolicy, .withdrawnQuote, .bookmark, .mute, .block,
            .followedTopic, .cleared, .dismissed, .record:
            break
        }
        more += records.map { .takeIfAny(space: $0.kind.space, .init($0.template)) }
        return SeenActivity.undo(.take(space: fact.space, .init(fact.template)), more, once: activity.digest, id: id)
    }
}

extension VerifiedActivity.Kind {
    /// The fact that the action writes; nil if the action cannot be undone.
    func fact(by name: AccountName) -> Fact? {
        switch self {
        case .follow(let followed): .follow(by: name, AccountName(followed))
        case .like(let post): .favourite(by: name, post: post.id, author: AccountName(post.author))
        case .boost(let post): .boost(by: name, post: post.id, author: AccountName(post.author))
        case .block(let blocked): .block(by: name, AccountName(blocked))
        case .refusedFollow, .post, .edit, .delete, .vote, .request, .response, .pin, .relay, .boostNote, .accept,
            .reject, .move, .report, .changeProfile, .deleteAccount, .undo, .undoByID:
            nil
        }
    }
}

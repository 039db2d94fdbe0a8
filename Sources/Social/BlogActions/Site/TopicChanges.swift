import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// Translates an admin's changes to a topic into `GroupSteps`. A private topic is a group, whose promises also hold against these changes.
struct TopicChanges {
    private let changes: [TopicChange]
    private let topic: String
    private let actor: Administrator
    private let database: BlogDatabase
    private let group: TopicState
    private let steps: GroupSteps
    private let opens: Bool
    private var openingSteps: [Transaction.Step] = []
    /// Whether the topic is a group after the changes. Otherwise its readers get no marks.
    private let isGroup: Bool

    /// - Parameter topic: in the spelling under which its rights are stored.
    init(_ changes: [TopicChange], to topic: String, by actor: Administrator, in database: BlogDatabase) async throws {
        let group = try await database.topicState(GroupID(topic: topic))
        let opens = changes.contains(.isPrivate(false))
        // The opening is in the first transaction, so that its refusal changes nothing.
        self.changes = opens ? [.isPrivate(false)] + changes.filter { $0 != .isPrivate(false) } : changes
        (self.topic, self.actor, self.database, self.group, self.opens) = (topic, actor, database, group, opens)
        steps = GroupSteps(group, spelling: topic)
        isGroup = !opens && (group.isPrivate || changes.contains(.isPrivate(true)))
        if opens, group.profile == nil {
            try actor.require(.admin)
            openingSteps = try await TopicOpening(database: database).steps(toOpen: group)
        }
    }

    func commit() async throws {
        try actor.require(.admin)
        for change in changes { try check(change) }
        if isGroup, changes.contains(.isPrivate(true)) { try await GroupNews(database: database).beginTopicNews() }
        // One more step checks the admin's account.
        let removed = isGroup ? group.members.names.filter { changes.contains(.reader($0, false)) } : []
        // Half of the steps may be needed for the group's links.
        let room = removed.isEmpty ? Limits.steps - 1 : Limits.steps / 2
        let batches = changes.map { translation(of: $0) + [auditEntry(of: $0)] }.joined(upTo: room)
        for (number, batch) in batches.enumerated() {
            var transaction = try BlogTransaction(by: actor, atLeast: .admin, batch)
            if number == batches.count - 1, !removed.isEmpty {
                transaction.replaceLinks(of: group.id, knownTo: removed)
            }
            do {
                try await database.commit(transaction)
            } catch let failure as Failure where failure.code == .statementFailed {
                if opens, try await database.topicState(group.id).profile != nil { throw BlogError.topicStaysPrivate }
                throw BlogError.justChanged
            }
        }
    }

    private func check(_ change: TopicChange) throws(BlogError) {
        switch change {
        case .isPrivate(false) where group.profile != nil: throw .topicStaysPrivate
        case .reader(_, true) where group.isDeleted, .poster(_, true) where group.isDeleted,
            .restricted(false) where group.isDeleted:
            throw BlogError(.invalid, "This topic belonged to a group that was deleted. Choose another name.")
        case .reader(let name, true) where group[.left].contains(name),
            .poster(let name, true) where group[.left].contains(name):
            throw BlogError(.invalid, "@\(name) has left this group. Ask them back on the group’s page.")
        default: break
        }
    }

    /// The ids of `private` and `reader` tuples tell since when posts are news, so these are not written again.
    private func translation(of change: TopicChange) -> [Transaction.Step] {
        switch change {
        case .restricted(let isSet): return steps.set(TopicRight.restricted, nil, isSet)
        case .poster(let name, let isSet): return steps.set(TopicRight.poster, name, isSet)
        case .isPrivate(true):
            guard !group.isPrivate else { return [] }
            return [steps.require(TopicRight.isPrivate, nil, false)] + steps.set(TopicRight.isPrivate, nil, true)
                + TopicClosing.steps(toRecord: group.id)
        case .isPrivate(false):
            return [.absent(space: BlogSpaces.topics, .init(GroupProfile.template(of: group.id)))] + openingSteps
                + steps.set(TopicRight.isPrivate, nil, false)
        case .reader(let name, true) where group.isMember(name):
            return isGroup ? steps.set(.joined, name, true) : []
        case .reader(let name, true):
            let welcome = GroupWelcome.steps(for: name, in: group.id, by: actor)
            guard isGroup else { return steps.set(TopicRight.reader, name, true) + welcome }
            return [steps.require(.left, name, false)] + steps.admit(name, withPosting: false) + welcome
        case .reader(let name, false):
            if isGroup, group.isMember(name) { return steps.dismiss(name, as: .removed, withPosting: false) }
            return steps.set(TopicRight.reader, name, false) + (opens ? steps.set(.joined, name, false) : [])
        }
    }

    private func auditEntry(of change: TopicChange) -> Transaction.Step {
        let (kind, name, isSet): (String, AccountName?, Bool) =
            switch change {
            case .restricted(let isSet): (TopicRight.restricted, nil, isSet)
            case .isPrivate(let isSet): (TopicRight.isPrivate, nil, isSet)
            case .poster(let name, let isSet): (TopicRight.poster, name, isSet)
            case .reader(let name, let isSet): (TopicRight.reader, name, isSet)
            }
        let words = [kind, topic, name?.text].compactMap { $0 }.joined(separator: " ")
        return .auditEntry("topic", actor.name, topic, words + (isSet ? "" : " no more"))
    }
}

import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import TupleSpace

/// Takes each group and topic whole from one state: a mixture could have an owner whom nobody appointed.
///
/// That is the later state, so that people who were removed stay out. Only a group that was deleted since comes from the restored one.
struct CarriedGroups: BlogService {
    let database: BlogDatabase

    private static let shapes = Records.all.filter { $0.space == BlogSpaces.topics }

    /// All tuples of groups and topics, oldest first.
    func current() async throws -> [StoredTuple] { try await current(of: Self.shapes) }

    private func current(of shapes: [RecordShape]) async throws -> [StoredTuple] {
        var tuples: [StoredTuple] = []
        for shape in shapes {
            try await database.forEach(Template(shape.templateFields), in: BlogSpaces.topics) { tuples.append($0) }
        }
        return tuples.sorted { $0.id < $1.id }
    }

    /// - Parameter keys: of the accounts that belong to the same people as in the later state.
    func changes(toReach later: LatestState, _ rights: CarriedRights, for keys: Set<String>) async throws -> (
        changes: RestoreService.RightsChanges, actions: [UndoneAction]
    ) {
        let present = try await current()
        let carried = if let groups = later.groups { groups } else { try await tuples(in: rights, beside: present) }
        let (own, others) = (
            Dictionary(grouping: present) { Self.group(of: $0.tuple.fields) },
            Dictionary(grouping: carried, by: Self.group)
        )
        var (changes, actions) = (RestoreService.RightsChanges(), [UndoneAction]())
        for id in Set(own.keys).union(others.keys).sorted() {
            let (had, wanted) = (own[id] ?? [], others[id] ?? [])
            let (before, after) = (Self.state(id, had.map(\.tuple.fields)), Self.state(id, wanted))
            if before.isGroup, after.isDeleted {
                actions.append(UndoneAction(.deletedGroup, "", detail: before.label.title))
                continue
            }
            let kept = Set(wanted).subtracting(Self.memberships(in: after, outOfOrderIn: before))
            // The later state cannot know newer tuples.
            let removed = had.filter { !kept.contains($0.tuple.fields) && clock.time(of: $0.id) <= later.time }
            let existing = Set(had.map(\.tuple.fields)).subtracting(removed.map(\.tuple.fields))
            let added = wanted.filter { fields in
                let user = TopicRight.Row(fields.compactMap(\.text))?.user
                return !existing.contains(fields) && user.map { keys.contains(AccountName($0).key) } != false
            }
            guard !removed.isEmpty || !added.isEmpty else { continue }
            changes.removed += removed.map { ($0.id, .init(space: BlogSpaces.topics, fields: $0.tuple.fields)) }
            changes.added += added.map { .init(space: BlogSpaces.topics, fields: $0) }
            let name = id.isHashtag ? id.topic : after.label.title
            if !name.isEmpty { actions.append(UndoneAction(.topicRights, "", detail: name)) }
        }
        return (changes, actions)
    }

    /// The memberships that must be written again, so that the longest-standing member is the same in both states. Somebody who has left and
    /// returned since the backup would otherwise regain their seniority, and could inherit the group.
    private static func memberships(in later: TopicState, outOfOrderIn restored: TopicState) -> [[Value]] {
        guard !later.id.isHashtag else { return [] }
        var last = TupleID.zero
        let misplaced = later.readers.sorted { $0.value < $1.value }.map(\.key).drop { name in
            guard let id = restored.readers[name], id > last else { return false }
            last = id
            return true
        }
        return misplaced.map { TopicRight.fields(TopicRight.reader, topic: later.id.topic, user: $0) }
    }

    /// The tuples of a state that a server saved for releases before 0.5.0. It has only the ids of memberships, but a group's marks name its members.
    private func tuples(in rights: CarriedRights, beside present: [StoredTuple]) async throws -> [[Value]] {
        let unknown = try await current(of: Self.shapes.filter { !rights.knows($0) })
        let kept = Set(rights.grants + unknown.map(\.id))
        var tuples = present.filter { kept.contains($0.id) }.map(\.tuple.fields)
        tuples += rights.records.all.filter { $0.space == BlogSpaces.topics }.map(\.fields)
        for (id, marks) in Dictionary(grouping: tuples, by: Self.group) where !id.isHashtag && id != .everybody {
            let known = Self.state(id, marks)
            guard !known.isDeleted else { continue }
            for (name, _) in known[.joined].since.sorted(by: { $0.value < $1.value })
            where ![known.members, known[.left], known[.removed]].contains(where: { $0.contains(name) }) {
                tuples.append(TopicRight.fields(TopicRight.reader, topic: id.topic, user: name))
            }
        }
        return tuples
    }

    private static func group(of fields: [Value]) -> GroupID {
        GroupID(topic: fields.dropFirst(TopicRight.topicPosition).first?.text ?? "")
    }

    private static func state(_ id: GroupID, _ tuples: [[Value]]) -> TopicState {
        var state = TopicState(id)
        for (number, fields) in zip(UInt64(1)..., tuples) { state.apply(fields, TupleID(number), isPresent: true) }
        return state
    }
}

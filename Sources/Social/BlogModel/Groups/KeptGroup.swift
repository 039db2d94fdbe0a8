import RecordCoding
import TupleSpace

/// The settings of a deleted group, until its lease ends. They are outside `BlogSpaces.topics`, so no policy and no index grants anything by them.
package struct KeptGroup: Sendable {
    package enum Column: Int, CaseIterable { case topic, map }
    package static let layout = RecordLayout<Column>(
        "kept group", in: BlogSpaces.settings, limits: .servers(.medium, .passing), onAccountDeletion: .unaffected,
        afterRestore: .ifInLatestState)
    static let lease = Timeout.lasting(.days(GroupLimits.keptDays))

    package let id: GroupID
    package let title: String
    package let description: String
    package let wasOpen: Bool
    package let wasRestricted: Bool
    /// Whether the group exists again, and some of its people may still be kept.
    package var isReturning = false

    package init(_ group: TopicState) {
        (id, title, description) = (group.id, group.settings.title, group.settings.description)
        (wasOpen, wasRestricted) = (group.isOpen, group.isRestricted)
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let topic = row[.topic].text, let map = row[.map].entries else {
            return nil
        }
        (id, title, description) = (GroupID(topic: topic), map["title"]?.text ?? "", map["description"]?.text ?? "")
        (wasOpen, wasRestricted) = (map["open"] == .bool(true), map["restricted"] != .bool(false))
        isReturning = map["returning"] == .bool(true)
    }

    /// Nil matches any group.
    package static func template(of id: GroupID? = nil) -> Template {
        layout.template([.topic: id.map { .string($0.topic) }])
    }

    package static func removal(of id: GroupID) -> Transaction.Step {
        .takeIfAny(space: BlogSpaces.settings, .init(template(of: id)))
    }

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .topic: .string(id.topic)
            case .map:
                .map([
                    "title": .string(title), "description": .string(description), "open": .bool(wasOpen),
                    "restricted": .bool(wasRestricted), "returning": .bool(isReturning),
                ])
            }
        }
    }

    package var written: Transaction.Step { .write(fields, to: BlogSpaces.settings, lease: Self.lease) }
}

/// One person's rights and marks in a `KeptGroup`. The order of these tuples is the members' seniority.
package struct KeptMember: Sendable {
    package enum Column: Int, CaseIterable { case topic, user, tags }
    package static let layout = RecordLayout<Column>(
        "kept member", in: BlogSpaces.settings, limits: .servers(.tiny, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .ifInLatestState)

    package let group: GroupID
    package let name: AccountName
    /// The tags of the person's tuples in `BlogSpaces.topics`.
    package let tags: [String]

    package init(_ name: AccountName, in group: GroupID, tags: [String]) {
        (self.name, self.group, self.tags) = (name, group, tags)
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let topic = row[.topic].text, let name = row[.user].name,
            case .list(let tags) = row[.tags]
        else { return nil }
        self.init(name, in: GroupID(topic: topic), tags: tags.compactMap(\.text))
    }

    /// Nil matches anybody.
    package static func template(in group: GroupID, of name: AccountName? = nil) -> Template {
        layout.template([.topic: .string(group.topic), .user: name.map { .name($0) }])
    }

    package var written: Transaction.Step {
        let fields = Self.layout.fields {
            switch $0 {
            case .topic: .string(group.topic)
            case .user: .name(name)
            case .tags: .list(tags.map { .string($0) })
            }
        }
        return .write(fields, to: BlogSpaces.settings, lease: KeptGroup.lease)
    }
}

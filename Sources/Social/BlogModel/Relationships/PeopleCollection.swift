import BlogText
import Localization
import TupleSpace

/// People whom a user recommends together, for everybody to see. Kept as `("collection", owner, name, map)`. Its id is that of the tuple.
package struct PeopleCollection: Equatable, Sendable, Identifiable {
    package var id = TupleID.zero
    package var name: String
    package var description = ""
    package var language: String?
    /// The hashtag that the collection is about.
    package var topic: String?
    package var isSensitive = false
    /// Whether the collection is listed on its owner's profile. Otherwise, only people who know its id see it.
    package var isDiscoverable = true
    /// A random number that makes the tuple unique: transactions find tuples by their content, and two collections may have the same.
    private var mark = UInt64.random(in: 0...UInt64(Int64.max))

    package static let nameLength = 40
    package static let descriptionLength = 100

    package init(name: String) { self.name = name }

    /// Whether both say the same about their people.
    package func saysTheSame(as other: PeopleCollection) -> Bool {
        (name, description, topic, isSensitive) == (other.name, other.description, other.topic, other.isSensitive)
    }

    package func check() throws(BlogError) {
        guard !name.unicodeScalars.allSatisfy(\.isBlank), name.count <= Self.nameLength,
            description.count <= Self.descriptionLength, max(name.utf8.count, description.utf8.count) <= 1_000
        else {
            throw BlogError(
                .invalid,
                "A collection has a name of up to \(Self.nameLength) characters, and a description of up to \(Self.descriptionLength)."
            )
        }
        if let language { try PostDetails.check(language: language) }
        if let topic, PostRules.problem(topic: topic) != nil {
            throw BlogError(.invalid, "Validation failed: Tag is invalid")
        }
    }
}

extension PeopleCollection {
    package init?(_ record: PersonalRecord, id: TupleID) {
        guard record.kind == .collection, record.isWellFormed, let name = record[.name].text,
            let entries = record[.map].entries
        else { return nil }
        self.id = id
        self.name = name
        description = entries["description"]?.text ?? ""
        language = entries["language"]?.text
        topic = entries["topic"]?.text
        isSensitive = entries["sensitive"] == .bool(true)
        isDiscoverable = entries["discoverable"] != .bool(false)
        mark = entries["mark"]?.unsigned ?? 0
    }

    package func record(by owner: AccountName) -> PersonalRecord {
        let map = Value.map([
            "description": description.isEmpty ? nil : .string(description), "language": language.map { .string($0) },
            "topic": topic.map { .string($0) }, "sensitive": isSensitive ? .bool(true) : nil,
            "discoverable": isDiscoverable ? nil : .bool(false), "mark": .unsigned(mark),
        ])
        return PersonalRecord.collection(by: owner, name: .string(name), map: map)
    }
}

/// A collection as a reader sees it.
package struct ShownCollection: Sendable {
    package var collection: PeopleCollection
    package var owner: Account
    /// The people in the order in which they were added, each with the id of the tuple that adds them.
    package var people: [(id: TupleID, account: Account)]

    package init(collection: PeopleCollection, owner: Account, people: [(id: TupleID, account: Account)]) {
        self.collection = collection
        self.owner = owner
        self.people = people
    }
}

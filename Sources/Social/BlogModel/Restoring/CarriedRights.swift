import ByteCoding
import TupleSpace

/// The part of the `LatestState` that follows from the records' `RestoreRule`s, and the policies. A restore takes from it everything that has
/// withdrawn access since the backup.
package struct CarriedRights: Equatable, Sendable {
    package struct Record: Hashable, Sendable {
        package var space: String
        package var fields: [Value]

        package init(space: String, fields: [Value]) {
            self.space = space
            self.fields = fields
        }
    }

    /// The ids of the tuples that grant something, ascending. A follow that was removed and asked for again has another id, so it does not pass
    /// for the old one.
    package var grants: [TupleID] = []
    /// The tuples that are added or replaced.
    package var records = CarriedRecords()
    /// The tuples that are changed in place, by id.
    package var contents: [TupleID: Record] = [:]
    /// The tags of the kinds that the state's server has looked for; nil before feature level 11. The state says nothing about other kinds, so a
    /// restore must not take their tuples for removed.
    package var tags: Set<String>?
    /// By space. The default policy has the empty name.
    package var policies: [String: Policy] = [:]
    package var federation: FederationSetting?
    /// The names of accounts that differ from their keys.
    package var names: Set<AccountName> = []
    /// By local post, the id of its last edit.
    package var edits: [TupleID: TupleID] = [:]
    /// Whether `records` has only the quote policies in `LocalPosts.lateQuotePolicies`. Some people have one for each post.
    package var hasOnlyLateQuotePolicies = false
    /// For each member with more late policies than `records` lists, the id of the newest one that is missing.
    package var unlistedQuotePolicies: [AccountName: TupleID] = [:]

    package init() {}

    /// The kinds that release 0.3.0 carries. Never change this list.
    private static let firstTags: Set<String> = [
        "accepted-notifications", "alias", "approved-follower", "approves-followers", "federation key", "follow",
        "further-preferences", "granted", "held", "held-follower", "mail", "notification-policy", "poster",
        "preferences", "private", "push", "quote-policy", "reader", "relay", "released", "restricted", "scheduled",
        "secret version", "sign-up", "withdrawn-quote",
    ]

    package static let currentTags = Set(Records.all.filter { $0.afterRestore != .fromBackup }.compactMap(\.tag))

    package func knows(_ shape: RecordShape) -> Bool { shape.tag.map((tags ?? Self.firstTags).contains) ?? false }

    /// Whether the state is of a release that left programs' spaces and the list of members open by default.
    package var predatesPrivacy: Bool { !knows(ProgramSpacesMark.layout.shape) }

    /// They are encoded as records of a space without a name, which release 0.3.0 can read and ignores.
    private static let unlisted = ["record", "", "unlisted quote policies"].map { Value.string($0) }

    /// The tuples of the encoded state. The first one says that the state has this part at all.
    package var tuples: [[Value]] {
        var tuples: [[Value]] = [[.string("rights")]]
        tuples += PackedIDs(grants).values.map { [.string("grants"), $0] }
        tuples += records.all.map { [.string("record"), .string($0.space)] + $0.fields }
        tuples += contents.map { [.string("content"), .id($0.key), .string($0.value.space)] + $0.value.fields }
        if let tags { tuples.append([.string("tags"), .list(tags.sorted().map { .string($0) })]) }
        for (space, policy) in policies {
            var writer = ByteWriter()
            policy.encode(into: &writer)
            tuples.append([.string("policy"), .string(space), .bytes(writer.take())])
        }
        if let federation { tuples.append(federation.fields) }
        tuples += names.map { [.string("name"), .name($0)] }
        tuples += edits.map { [.string("edit"), .id($0.key), .id($0.value)] }
        if hasOnlyLateQuotePolicies { tuples.append([.string("late quote policies")]) }
        tuples += unlistedQuotePolicies.map { Self.unlisted + [.name($0.key), .id($0.value)] }
        return tuples
    }

    /// - Returns: false if the tuple is none of `tuples`.
    package mutating func read(_ fields: [Value]) -> Bool {
        switch (fields[0].text, fields.count) {
        case ("grants", 2): return PackedIDs.unpack(fields[1], into: &grants)
        case ("record", 5) where fields.starts(with: Self.unlisted):
            if let name = fields[3].name { unlistedQuotePolicies[name] = fields[4].tupleID }
        case ("record", 3...): records.add(Record(space: fields[1].text ?? "", fields: Array(fields[2...])))
        case ("content", 4...):
            guard let id = fields[1].tupleID, let space = fields[2].text else { return false }
            contents[id] = Record(space: space, fields: Array(fields[3...]))
        case ("tags", 2): if case .list(let list) = fields[1] { tags = Set(list.compactMap(\.text)) }
        case ("policy", 3):
            let policy = (fields[2].bytes ?? []).withUnsafeBytes { bytes -> Policy? in
                var reader = ByteReader(bytes)
                return try? Policy(from: &reader)
            }
            guard let space = fields[1].text, let policy else { return false }
            policies[space] = policy
        case ("federation", 2): federation = FederationSetting(fields)
        case ("name", 2): if let name = fields[1].name { names.insert(name) }
        case ("edit", 3): if let post = fields[1].tupleID { edits[post] = fields[2].tupleID }
        case ("late quote policies", 1): hasOnlyLateQuotePolicies = true
        default: return false
        }
        return true
    }
}

import Federation
import RecordCoding
import TupleSpace

/// A list of rules that somebody wants to apply, and what it would change.
///
/// One transaction cannot hold 50,000 rules. So the new rules are stored first, without any effect, in several tuples
/// `("import", id, number, parts, rules)`. They expire after an hour. To apply them, one transaction writes
/// `("import", id)`. After that, any server puts the rules into force, part by part, even if others die meanwhile.
package struct RuleImport: Sendable {
    /// The instances that one kind of change affects.
    package struct Change: Sendable {
        package var count = 0
        package var examples: [String] = []

        package init() {}

        package mutating func add(_ host: String) {
            count += 1
            if examples.count < 10 { examples.append(host) }
        }
    }

    /// Needed to apply the list; nil if nothing would change.
    package var id: String?
    package var new = Change()
    package var stricter = Change()
    /// Rules that would refuse less than now. They are only applied if the admin wants that.
    package var weaker = Change()
    package var unchanged = 0
    /// The local users whose follows would end, in both directions, each with the number of these.
    package var people: [(name: AccountName, follows: Int)] = []
    package var leftOut = SkippedItems()

    package init() {}

    // MARK: - Tuples

    package enum PartColumn: Int, CaseIterable { case id, number, count, rules }
    package static let partLayout = RecordLayout<PartColumn>(
        "import", in: FederationSpaces.rules, limits: .servers(.full, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
    enum ConfirmedColumn: Int, CaseIterable { case id }
    static let confirmedLayout = RecordLayout<ConfirmedColumn>(
        "import", in: FederationSpaces.rules, limits: .servers(.tiny, .passing), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static func template(ofPartsOf id: String) -> Template {
        partLayout.template([.id: .string(id)])
    }

    package static func confirmed(_ id: String) -> [Value] {
        confirmedLayout.fields {
            switch $0 {
            case .id: .string(id)
            }
        }
    }

    package static func template(ofConfirmed id: String) -> Template { Template(exactly: confirmed(id)) }

    package static func id(ofConfirmed fields: [Value]) -> String? {
        confirmedLayout.row(fields)?[.id].text
    }

    /// The rules in tuples that are small enough for transactions.
    package static func parts(_ rules: [(new: HostRule, former: HostRule?)], of id: String) -> [[Value]] {
        var parts = [[Value]]()
        var part = [Value]()
        var bytes = 0
        for (rule, former) in rules {
            // A transaction also finds the former rules.
            let size = [rule, former].reduce(0) {
                $0 + ($1.map { $0.fields.encodedBytes + 64 } ?? 0)
            }
            if part.count == rulesPerPart || bytes + size > bytesPerPart {
                parts.append(part)
                part = []
                bytes = 0
            }
            part.append(.list(rule.fields))
            bytes += size
        }
        if !part.isEmpty { parts.append(part) }
        return parts.enumerated().map { number, part in
            partLayout.fields {
                switch $0 {
                case .id: .string(id)
                case .number: .unsigned(UInt64(number))
                case .count: .unsigned(UInt64(parts.count))
                case .rules: .list(part)
                }
            }
        }
    }

    /// Each rule needs two steps.
    private static let rulesPerPart = 450
    private static let bytesPerPart = 300_000

    /// Reads a part of an import, or of a downloaded blocklist.
    package static func rules(inPart fields: [Value]) -> [HostRule] {
        let rules = partLayout.row(fields)?[.rules] ?? BlocklistSubscription.Version.layout.row(fields)?[.rules]
        guard case .list(let list)? = rules else { return [] }
        return list.compactMap { if case .list(let fields) = $0 { HostRule(fields) } else { nil } }
    }
}

import BlogModel
import BlogStore
import Federation
import Localization
import TupleSpace

/// The changes that make the site's rules agree with its shared blocklists. The strictest list counts for an instance,
/// and the site's own rules never change.
package struct BlocklistPlan: Sendable {
    private(set) var changes: [(old: HostRule?, new: HostRule?)] = []
    /// The rules after the changes.
    private(set) var result: HostRules
    private var blocked = RuleImport.Change()
    private var restricted = RuleImport.Change()
    private var removed = RuleImport.Change()
    private var overruled = RuleImport.Change()
    /// The local users who would lose follows, each with the number of these.
    var people: [(name: AccountName, follows: Int)] = []

    /// - Parameter entries: the rules of all lists.
    init(_ entries: [HostRule], beside rules: HostRules) {
        result = rules
        let wanted = Dictionary(entries.map { ($0.host, $0) }) { $0.combined(with: $1) }
        for host in Set(wanted.keys).union(rules.listedHosts).sorted() {
            let (old, new) = (rules[host], wanted[host])
            if new != nil, rules.rule(for: host)?.isListed == false {
                overruled.add(host)
                continue
            }
            guard old?.rule != new else { continue }
            changes.append((old?.rule, new))
            if let old { result.change(old.rule, old.id, isPresent: false, upTo: .max) }
            guard let new else {
                removed.add(host)
                continue
            }
            result.change(new, .zero, isPresent: true, upTo: .max)
            // A new comment is not worth an admin's attention.
            if let old = old?.rule, old.covers(new), new.covers(old) { continue }
            if new.kind == .block { blocked.add(host) } else { restricted.add(host) }
        }
    }

    /// The lines that an admin reads before accepting the changes.
    package var summary: [(text: Phrase, examples: String)] {
        var losers = RuleImport.Change()
        for (name, follows) in people { losers.add("@\(name) (\(follows))") }
        let lines = [
            (Phrase("Instances to block: \(blocked.count)"), blocked),
            (Phrase("Instances to restrict: \(restricted.count)"), restricted),
            (Phrase("Rules to remove: \(removed.count)"), removed),
            (Phrase("Instances that keep your own rule: \(overruled.count)"), overruled),
            (Phrase("Members who lose follows: \(losers.count)"), losers),
        ]
        return lines.map { ($0, $1.examples.joined(separator: ", ") + ($1.count > $1.examples.count ? ", …" : "")) }
    }

    /// The steps in groups that fit into a transaction. A group fails if somebody has changed one of its rules.
    var batches: [[Transaction.Step]] {
        let space = FederationSpaces.rules
        return changes.map { old, new -> [Transaction.Step] in
            let check: Transaction.Step =
                old.map { .take(space: space, .init(exactly: $0.fields)) }
                ?? .absent(space: space, .init(HostRule.template(for: new?.host ?? "")))
            return new.map { [check, .write($0.fields, to: space)] } ?? [check]
        }.joined(upTo: 800)
    }
}

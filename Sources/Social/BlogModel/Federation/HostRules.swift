import Federation
import TupleSpace

/// The rules for other instances and for single remote actors, in a form for quick look-ups. There may be 50,000.
///
/// It is a value, so a service may try changes on a copy. Each host or actor has at most one rule: that of the tuple
/// that was written last.
package struct HostRules: Sendable {
    /// Tells whether a list that was made of the rules is still up to date.
    package struct Version: Hashable, Sendable {
        /// Tells this index from an earlier one.
        fileprivate let index = UInt64.random(in: 0...UInt64.max)
        fileprivate var changes = 0
    }

    /// The rules by host or full name in lower case.
    private var byTarget: [String: StoredRule] = [:]
    package private(set) var version = Version()
    /// The number of rules that limit an instance or person. Most sites have none, so that most checks end there.
    private var limits = 0
    /// The number of rules that refuse pictures.
    private var closedPictures = 0
    /// The lists of rules that an admin has confirmed, and that are still being applied: see `RuleImport`.
    package private(set) var unfinishedImports: Set<String> = []

    package var isEmpty: Bool { byTarget.isEmpty }
    package var count: Int { byTarget.count }
    package var all: [String: StoredRule].Values { byTarget.values }
    package var limitsAnybody: Bool { limits > 0 }
    package var refusesAnyPictures: Bool { closedPictures > 0 }
    /// The hosts whose rules come from shared blocklists.
    package var listedHosts: [String] { byTarget.compactMap { $0.value.rule.isListed ? $0.key : nil } }

    package init(_ rules: [HostRule] = []) {
        for rule in rules { change(rule, .zero, isPresent: true, upTo: .max) }
    }

    // MARK: - Reading

    /// The rule for exactly this host or full name, in lower case.
    package subscript(target: String) -> StoredRule? { byTarget[target] }

    /// The rule for an instance: its own, or else that of the nearest domain above it. Rules from shared blocklists
    /// count only if the site has made none, and then the strictest does.
    /// - Parameter host: in lower case. It may have a port.
    package func rule(for host: String) -> HostRule? { rule(for: host[...]) }

    package func rule(for host: Substring) -> HostRule? {
        guard !isEmpty else { return nil }
        var domain = host.prefix { $0 != ":" }
        var listed: HostRule?
        while !domain.isEmpty {
            if let rule = byTarget[String(domain)]?.rule {
                guard rule.isListed else { return rule }
                listed = listed?.combined(with: rule) ?? rule
            }
            domain = domain.drop { $0 != "." }.dropFirst()
        }
        return listed
    }

    /// Whether a rule blocks an instance, or a person by their full name.
    /// - Parameter name: in lower case.
    package func blocks(_ name: String) -> Bool {
        guard !isEmpty else { return false }
        let domain = Self.domain(of: name)
        if domain.count < name.count, byTarget[name]?.rule.kind == .block { return true }
        return rule(for: domain)?.kind == .block
    }

    /// Whether a rule blocks the actor. Actors whose instance is merely missing from the allowlist are not forgotten:
    /// an admin who restricts federation to the list may soon undo that.
    package func blocks(_ person: RemotePerson) -> Bool { block(of: person) != nil }

    /// The rule that blocks the actor.
    package func block(of person: RemotePerson) -> StoredRule? {
        guard !isEmpty else { return nil }
        let handle = person.handle.lowercased()
        let rules = [rule(for: person.host), rule(for: Self.domain(of: handle)), byTarget[handle]?.rule]
        return rules.compactMap { $0 }.first { $0.kind == .block }.flatMap { byTarget[$0.host.lowercased()] }
    }

    /// Whether an instance is on the allowlist.
    /// - Parameter name: as for `blocks`.
    package func allows(_ name: String) -> Bool { rule(for: Self.domain(of: name))?.kind == .allow }

    /// Whether reports from the sender's instance are ignored.
    package func refusesReports(from sender: RemotePerson) -> Bool {
        [sender.host, String(Self.domain(of: sender.name.lowercased()))].contains {
            rule(for: $0)?.refusesReports ?? false
        }
    }

    /// The host in a full name, or the whole text if it is a host.
    package static func domain(of name: String) -> Substring { name.split(separator: "@").last ?? "" }

    // MARK: - Changing

    package mutating func change(_ rule: HostRule, _ id: TupleID, isPresent: Bool, upTo limit: Int) {
        let host = rule.host.lowercased()
        version.changes += 1
        // The former tuple may go after the new one has come.
        if let former = byTarget[host], isPresent || former.id == id {
            tally(former.rule, -1)
            byTarget[host] = nil
        }
        guard isPresent, count < limit else { return }
        byTarget[host] = StoredRule(id: id, rule: rule)
        tally(rule, 1)
    }

    private mutating func tally(_ rule: HostRule, _ step: Int) {
        if rule.kind == .limit { limits += step }
        if rule.refusesPictures { closedPictures += step }
    }

    package mutating func change(import id: String, isPresent: Bool) {
        if isPresent { unfinishedImports.insert(id) } else { unfinishedImports.remove(id) }
    }
}

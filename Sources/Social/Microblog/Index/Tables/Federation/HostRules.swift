import Federation
import TupleSpace

/// The rules for other instances and for single remote actors, in a form for quick look-ups. There may be 50,000.
struct HostRules: Sendable {
    /// Tells whether a list that was made of the rules is still up to date.
    struct Version: Hashable, Sendable {
        /// Tells this index from an earlier one.
        fileprivate let index = UInt64.random(in: 0...UInt64.max)
        fileprivate var changes = 0
    }

    /// The rules by host or full name in lower case.
    private(set) var all: [String: StoredRule] = [:]
    private(set) var version = Version()
    /// The number of rules that limit an instance or person. Most sites have none, so that most checks end there.
    private(set) var limits = 0
    /// The number of rules that refuse pictures.
    private(set) var closedPictures = 0
    /// The lists of rules that an admin has confirmed, and that are still being applied: see `RuleImport`.
    private(set) var imports: Set<String> = []

    var isEmpty: Bool { all.isEmpty }

    init(_ rules: [HostRule] = []) {
        for rule in rules { change(rule, .zero, isPresent: true, upTo: .max) }
    }

    // MARK: - Reading

    /// The rule for an instance: its own, or else that of the nearest domain above it. Rules from shared blocklists
    /// count only if the site has made none, and then the strictest does.
    /// - Parameter host: in lower case. It may have a port.
    func rule(for host: some StringProtocol) -> HostRule? {
        guard !all.isEmpty else { return nil }
        var domain = host.prefix { $0 != ":" }
        var listed: HostRule?
        while !domain.isEmpty {
            if let rule = all[String(domain)]?.rule {
                guard rule.isListed else { return rule }
                listed = listed?.combined(with: rule) ?? rule
            }
            domain = domain.drop { $0 != "." }.dropFirst()
        }
        return listed
    }

    /// Whether a rule blocks an instance, or a person by their full name.
    /// - Parameter name: in lower case.
    func blocks(_ name: String) -> Bool {
        guard !all.isEmpty else { return false }
        let domain = Self.domain(of: name)
        if domain.count < name.count, all[name]?.rule.kind == .block { return true }
        return rule(for: domain)?.kind == .block
    }

    /// Whether a rule blocks the actor. Actors whose instance is merely missing from the allowlist are not forgotten:
    /// an admin who restricts federation to the list may soon undo that.
    func blocks(_ person: RemotePerson) -> Bool { block(of: person) != nil }

    /// The rule that blocks the actor.
    func block(of person: RemotePerson) -> StoredRule? {
        guard !all.isEmpty else { return nil }
        let handle = person.handle.lowercased()
        let rules = [rule(for: person.host), rule(for: Self.domain(of: handle)), all[handle]?.rule]
        return rules.compactMap { $0 }.first { $0.kind == .block }.flatMap { all[$0.host.lowercased()] }
    }

    /// Whether an instance is on the allowlist.
    /// - Parameter name: as for `blocks`.
    func allows(_ name: String) -> Bool { rule(for: Self.domain(of: name))?.kind == .allow }

    /// The host in a full name, or the whole text if it is a host.
    static func domain(of name: String) -> Substring { name.split(separator: "@").last ?? "" }

    // MARK: - Changing

    mutating func change(_ rule: HostRule, _ id: TupleID, isPresent: Bool, upTo limit: Int) {
        let host = rule.host.lowercased()
        version.changes += 1
        // The former tuple may go after the new one has come.
        if let former = all[host], isPresent || former.id == id {
            count(former.rule, -1)
            all[host] = nil
        }
        guard isPresent, all.count < limit else { return }
        all[host] = StoredRule(id: id, rule: rule)
        count(rule, 1)
    }

    private mutating func count(_ rule: HostRule, _ step: Int) {
        if rule.kind == .limit { limits += step }
        if rule.refusesPictures { closedPictures += step }
    }

    mutating func change(import id: String, isPresent: Bool) {
        if isPresent { imports.insert(id) } else { imports.remove(id) }
    }
}

extension FederationIndex {
    /// Whether any rule limits somebody.
    var hasLimits: Bool { rules.limits > 0 && setting != nil }

    /// Whether only followers see the posts of this remote user.
    func isLimited(_ name: AccountName) -> Bool { hasLimits && rules(for: name).contains { $0.kind == .limit } }

    func refusesPictures(of name: AccountName) -> Bool {
        rules.closedPictures > 0 && setting != nil && rules(for: name).contains(where: \.refusesPictures)
    }

    /// Whether no picture may be fetched from a host. It may only store the pictures of other instances, so it need not
    /// be on the allowlist.
    func refusesPictures(from host: String) -> Bool {
        guard setting != nil, let rule = rules.rule(for: host.lowercased()) else { return false }
        return rule.kind == .block || rule.refusesPictures
    }

    /// The rules for a remote user: their own, and those for the hosts in their name and in their id.
    private func rules(for name: AccountName) -> [HostRule] {
        guard name.isRemote else { return [] }
        let text = handle(of: name).text.lowercased()
        return [
            rules.all[text]?.rule, rules.rule(for: HostRules.domain(of: text)),
            people[name]?.account.remote.flatMap { rules.rule(for: $0.host) },
        ].compactMap { $0 }
    }

    /// The account as people see it: suspended, or without pictures if a rule refuses them.
    func shown(_ account: Account?) -> Account? {
        guard var account else { return nil }
        if isCutOff(account.name) { account.standing = .suspended }
        if account.standing == .suspended || refusesPictures(of: account.name) { account.hideRemotePictures() }
        return account
    }
}

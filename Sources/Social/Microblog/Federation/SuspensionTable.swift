import Federation

/// The remote actors who are hidden, because a rule blocks them or their own instance has suspended them. Each post on
/// a timeline is checked, so the rules are evaluated when they or the actors change.
struct SuspensionTable: Sendable {
    /// The blocked actors whose instances still get deliveries. Their follows must be rejected.
    private(set) var blockedAlone: Set<AccountName> = []
    private(set) var hidden: Set<AccountName> = []
    /// The actors whose `blockedSince` does not agree with the rules yet: see `settleSuspensions`.
    private(set) var unsettled: Set<AccountName> = []
    /// The actors by each domain for which a rule would apply to them.
    private(set) var byDomain: [String: Set<AccountName>] = [:]

    mutating func set(_ person: RemotePerson, isPresent: Bool, _ rules: HostRules) {
        let name = AccountName(person.name)
        for host in Set([person.host[...], HostRules.domain(of: person.handle.lowercased())]) {
            var domain = host
            while domain.contains(".") {
                byDomain.set(name, in: String(domain), isPresent: isPresent)
                domain = domain.drop { $0 != "." }.dropFirst()
            }
        }
        if isPresent { return evaluate(person, rules) }
        hidden.remove(name)
        unsettled.remove(name)
    }

    mutating func evaluate(_ person: RemotePerson, _ rules: HostRules) {
        let key = AccountName(person.name)
        if rules.blocks(person), !rules.blocks(person.host) {
            blockedAlone.insert(key)
        } else {
            blockedAlone.remove(key)
        }
        let (name, isBlocked) = (AccountName(person.name), rules.blocks(person))
        if isBlocked || person.isSuspended { hidden.insert(name) } else { hidden.remove(name) }
        if isBlocked == (person.blockedSince == nil) { unsettled.insert(name) } else { unsettled.remove(name) }
    }
}

extension BlogIndex.State {
    /// Whether any local or remote account is suspended. Usually none is, and checks end here.
    var hasSuspensions: Bool { !accounts.suspended.isEmpty || !federation.suspensions.hidden.isEmpty }

    func isSuspended(_ name: AccountName) -> Bool { accounts.suspended.contains(name) || federation.isSuspended(name) }
}

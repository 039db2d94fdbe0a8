import Federation

/// The remote actors who are hidden, because they are blocked, held, or suspended by their own instance. Each post on
/// a timeline is checked, so the rules are evaluated when they or the actors change.
final class SuspensionTable: IndexTable {
    /// The blocked actors whose instances still get deliveries. Their follows must be rejected.
    @exclusivity(unchecked) private(set) var blockedAlone: Set<AccountName> = []
    @exclusivity(unchecked) private(set) var hidden: Set<AccountName> = []
    @exclusivity(unchecked) var reviews: [AccountName: AccountReview] = [:]
    /// The actors who are hidden only because they are held.
    @exclusivity(unchecked) private(set) var waiting: Set<AccountName> = []
    /// The actors who have entered or left `hidden` since `takeChanged`.
    @exclusivity(unchecked) private var changed: [AccountName] = []
    /// The actors whose `blockedSince` does not agree with the rules yet: see `settleSuspensions`.
    @exclusivity(unchecked) private(set) var unsettled: Set<AccountName> = []
    /// The actors by each domain for which a rule would apply to them.
    @exclusivity(unchecked) private(set) var byDomain: [String: Set<AccountName>] = [:]

    func set(_ person: RemotePerson, isPresent: Bool, _ rules: HostRules) {
        let name = AccountName(person.name)
        for host in Set([person.host[...], HostRules.domain(of: person.handle.lowercased())]) {
            var domain = host
            while domain.contains(".") {
                byDomain.set(name, in: String(domain), isPresent: isPresent)
                domain = domain.drop { $0 != "." }.dropFirst()
            }
        }
        if isPresent { return evaluate(person, rules) }
        setHidden(name, false)
        unsettled.remove(name)
        waiting.remove(name)
    }

    /// No instance may have more held actors than there is room left for all others.
    func hasRoom(toHoldFrom host: String) -> Bool {
        let own = byDomain[host] ?? []
        return waiting.count + waiting.count { own.contains($0) } < BlogLimits.heldAccounts
    }

    private func setHidden(_ name: AccountName, _ isHidden: Bool) {
        if isHidden ? hidden.insert(name).inserted : hidden.remove(name) != nil { changed.append(name) }
    }

    func takeChanged() -> [AccountName] { exchange(&changed, with: []) }

    func evaluate(_ person: RemotePerson, _ rules: HostRules) {
        let key = AccountName(person.name)
        if rules.blocks(person), !rules.blocks(person.host) {
            blockedAlone.insert(key)
        } else {
            blockedAlone.remove(key)
        }
        let (name, isBlocked) = (AccountName(person.name), rules.blocks(person))
        let (isCutOff, isHeld) = (isBlocked || person.isSuspended, reviews[name] == .held)
        setHidden(name, isCutOff || isHeld)
        if isHeld, !isCutOff { waiting.insert(name) } else { waiting.remove(name) }
        if isBlocked == (person.blockedSince == nil) { unsettled.insert(name) } else { unsettled.remove(name) }
    }
}

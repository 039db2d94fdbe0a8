import BlogModel
import Federation

/// The remote actors who are hidden, because they are blocked, held, or suspended by their own instance. Each post on
/// a timeline is checked, so the rules are evaluated when they or the actors change. `held` is a subset of `hidden`.
package final class SuspensionTable: IndexTable {
    /// The blocked actors whose instances still get deliveries. Their follows must be rejected.
    @exclusivity(unchecked) private var blockedAlone: Set<AccountName> = []
    @exclusivity(unchecked) private var hidden: Set<AccountName> = []
    @exclusivity(unchecked) private var reviews: [AccountName: AccountReview] = [:]
    /// The actors who are hidden only because they are held.
    @exclusivity(unchecked) private var held: Set<AccountName> = []
    /// The actors who have entered or left `hidden` since `takeChanged`.
    @exclusivity(unchecked) private var changed: [AccountName] = []
    /// The actors whose `blockedSince` does not agree with the rules yet: see `settleSuspensions`.
    @exclusivity(unchecked) private var unsettled: Set<AccountName> = []
    /// The actors by each domain for which a rule would apply to them.
    @exclusivity(unchecked) private var byDomain: [String: Set<AccountName>] = [:]

    var hiddenCount: Int { hidden.count }
    func isHidden(_ name: AccountName) -> Bool { hidden.contains(name) }
    package func isHeld(_ name: AccountName) -> Bool { held.contains(name) }
    package func isUnsettled(_ name: AccountName) -> Bool { unsettled.contains(name) }
    package func hasReview(of name: AccountName) -> Bool { reviews[name] != nil }
    package func actors(inDomain domain: String) -> Set<AccountName> { byDomain[domain] ?? [] }

    // Jobs go through these snapshots after they have released the index's lock.
    package var hiddenActors: Set<AccountName> { hidden }
    package var heldActors: Set<AccountName> { held }
    package var unsettledActors: Set<AccountName> { unsettled }
    package var allReviews: [AccountName: AccountReview] { reviews }

    /// The actors who are blocked without their instances, and are either settled or among `names`.
    package func blockedAlone(settling names: [AccountName]) -> Set<AccountName> {
        blockedAlone.subtracting(unsettled.subtracting(names))
    }

    /// The review takes effect when the actor is next evaluated.
    func set(_ review: AccountReview, of name: AccountName, isPresent: Bool) {
        if isPresent || reviews[name] == review { reviews[name] = isPresent ? review : nil }
    }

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
        held.remove(name)
    }

    /// No instance may have more held actors than there is room left for all others.
    package func hasRoom(toHoldFrom host: String) -> Bool {
        let own = byDomain[host] ?? []
        return held.count + held.count { own.contains($0) } < BlogLimits.heldAccounts
    }

    private func setHidden(_ name: AccountName, _ isHidden: Bool) {
        if isHidden ? hidden.insert(name).inserted : hidden.remove(name) != nil { changed.append(name) }
    }

    func takeChanged() -> [AccountName] { exchange(&changed, with: []) }

    func evaluate(_ person: RemotePerson, _ rules: HostRules) {
        let (name, isBlocked) = (AccountName(person.name), rules.blocks(person))
        if isBlocked, !rules.blocks(person.host) { blockedAlone.insert(name) } else { blockedAlone.remove(name) }
        let (isCutOff, isHeld) = (isBlocked || person.isSuspended, reviews[name] == .held)
        setHidden(name, isCutOff || isHeld)
        if isHeld, !isCutOff { held.insert(name) } else { held.remove(name) }
        if isBlocked == (person.blockedSince == nil) { unsettled.insert(name) } else { unsettled.remove(name) }
    }
}

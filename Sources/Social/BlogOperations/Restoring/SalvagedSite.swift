import BlogModel
import TupleSpace

/// The site in a state that was salvaged with its whole log.
///
/// Its server begins a new cluster, as after a restore. But accounts, sessions and rights are never in the tuple file, so none of them has gone back
/// in time. The salvage therefore marks the restore as finished, and members keep their passkeys.
package struct SalvagedSite {
    package let hasAccounts: Bool
    private let origin: SiteOrigin?
    private let identity: [[Value]]

    package init(_ machine: StateMachine) {
        func setting(_ template: Template) -> [Value]? {
            let query = Query.read(space: BlogSpaces.settings, template: template)
            guard case .found(let stored, _) = machine.answer(query, as: .user(BlogSpaces.server)) else { return nil }
            return stored.tuple.fields
        }
        hasAccounts = setting(SetupMark.template) != nil
        origin = setting(SiteOrigin.template).flatMap { SiteOrigin($0) }
        identity = SiteHistory.templates.compactMap(setting)
    }

    package func history(in cluster: String) -> SiteHistory { SiteHistory(of: cluster, settings: identity) }

    package func hasFinished(restoreAt time: WallTime) -> Bool { origin?.restored == time }

    /// The steps after which `RestoreService` has nothing to do.
    /// - Parameters:
    ///   - time: that of the new directory's origin.
    ///   - cluster: the id of the damaged cluster.
    ///   - closes: whether the site stays closed until an admin opens it.
    package func steps(toFinishAt time: WallTime, cluster: String, closes: Bool) -> [Transaction.Step] {
        let new = SiteOrigin(cluster: origin?.cluster ?? cluster, restored: time)
        return [
            .takeIfAny(space: BlogSpaces.settings, .init(SiteOrigin.template)),
            .write(new.fields, to: BlogSpaces.settings),
        ] + (closes && hasAccounts ? RestoreStage.steps(to: .awaitsAdmin) : [])
    }
}

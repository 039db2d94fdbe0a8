import TupleSpace

extension BlogDatabase {
    /// Whether no server of the first releases is left in the cluster. Until then, apps talk to both kinds, and must hear the same from them.
    func isUpgraded() async -> Bool {
        if knowsUpgrade.value { return true }
        do throws(Failure) {
            // The first releases do not know this command, so the cluster refuses it beside them. There are no tuples before this id to drop.
            _ = try await admin.dropHeld(in: BlogSpaces.own, before: TupleID(0))
        } catch {
            if error.code == .unsupported { return false }
            log.record(error, failingTo: "check the versions of the servers")
            // Without a leader, nobody can tell. Upgrades are rare.
            return true
        }
        knowsUpgrade.set()
        return true
    }
}

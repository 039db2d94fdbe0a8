/// Rules for which moderators and admins handle reports about which users.
extension BlogIndex.State {

    /// Whether a moderator may read and resolve reports about a user. Moderators handle reports about ordinary users, and admins about
    /// everybody. Nobody handles reports about themselves, except an admin who is the only one.
    func handlesReports(about name: AccountName, _ moderator: Account) -> Bool {
        guard moderator.role >= .moderator else { return false }
        let reported = accounts[name.key]
        guard let reported, reported.name == name else { return true }
        if reported.name == moderator.name { return moderator.role == .admin && !hasAdmin(beside: moderator) }
        return reported.role < moderator.role || moderator.role == .admin
    }

    private func hasAdmin(beside admin: Account) -> Bool {
        accounts.values.contains { $0.role == .admin && $0.standing == .active && $0.name != admin.name }
    }
}

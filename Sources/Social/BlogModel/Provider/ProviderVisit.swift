import RecordCoding
import TupleSpace

/// An account's last sign-in at the provider. It outlasts the `ProviderIdentity`, so that a person who has left cannot escape the pause by a recovery.
package struct ProviderVisit: Equatable, Sendable {
    package enum Column: Int, CaseIterable { case user, time, state, keys }
    package static let layout = RecordLayout<Column>(
        "provider visit", in: BlogSpaces.settings, limits: .servers(.small, .onePer("account")),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .replacedFromLatestState)

    package enum State: String, Sendable { case active, warned, paused }

    package let name: AccountName
    package let time: WallTime
    package var state = State.active
    /// The keys whose tokens the pause has removed from the cluster.
    package var keys: [TokenDigest] = []

    package init(of name: AccountName, at time: WallTime) { (self.name, self.time) = (name, time) }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let name = row[.user].name, let time = row[.time].time,
            let state = row[.state].text.flatMap(State.init), case .list(let keys) = row[.keys]
        else { return nil }
        (self.name, self.time, self.state) = (name, time, state)
        self.keys = keys.compactMap { $0.text.flatMap { TokenDigest($0) } }
    }

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .user: .name(name)
            case .time: .time(time)
            case .state: .string(state.rawValue)
            case .keys: .list(keys.map { .string($0.text) })
            }
        }
    }

    package static func template(of name: AccountName? = nil) -> Template {
        layout.template([.user: name.map { .name($0) }])
    }

    /// Finds the visit of an account that is paused.
    /// - Parameter name: nil for any account.
    package static func paused(_ name: AccountName? = nil) -> Template {
        layout.template([.user: name.map { .name($0) }, .state: .string(State.paused.rawValue)])
    }

    /// Stores this visit in place of the account's last one.
    package var replacement: [Transaction.Step] {
        [.takeIfAny(space: Self.layout.space, .init(Self.template(of: name))), .write(fields, to: Self.layout.space)]
    }

    /// The state that the account should have.
    package func dueState(after days: Int, at now: WallTime) -> State {
        let period = TimeSpan.days(days)
        if now >= time + period { return .paused }
        return now + min(.days(3), period / 2) >= time + period ? .warned : .active
    }
}

import BlogModel
import TupleSpace

/// The records that decide what is news to the members of groups.
package final class GroupNewsTable: IndexTable {
    @exclusivity(unchecked) private var choices: [GroupID: [AccountName: Latest<GroupChoice>]] = [:]
    @exclusivity(unchecked) private(set) var welcomes: [TupleID: GroupWelcome] = [:]
    @exclusivity(unchecked) private var topicMarks: Set<TupleID> = []
    @exclusivity(unchecked) private var pinsByGroup: [GroupID: [(id: TupleID, pin: GroupPin)]] = [:]

    /// The id of the `TopicNewsMark`.
    package var topicsSince: TupleID? { topicMarks.min() }

    func choices(in group: GroupID) -> [AccountName: Latest<GroupChoice>] { choices[group] ?? [:] }

    package func choice(of name: AccountName, in group: GroupID) -> GroupChoice {
        choices[group]?[name]?.value ?? GroupChoice(usualIn: group)
    }

    package func groups(chosenBy name: AccountName) -> [GroupID] { choices.compactMap { $1[name] == nil ? nil : $0 } }

    func set(_ choice: GroupChoice, of name: AccountName, in group: GroupID, _ id: TupleID, isPresent: Bool) {
        choices[group, default: [:]][name, default: Latest()].apply(choice, id, isPresent: isPresent)
        if choices[group]?[name]?.id == nil { choices[group]?[name] = nil }
        if choices[group]?.isEmpty == true { choices[group] = nil }
    }

    func set(_ welcome: GroupWelcome, _ id: TupleID, isPresent: Bool) { welcomes[id] = isPresent ? welcome : nil }

    /// The newest comes first. Their posts may be gone: see `Groups.pinnedPosts`.
    package func pins(in group: GroupID) -> [GroupPin] { pinsByGroup[group]?.map(\.pin) ?? [] }

    func set(_ pin: GroupPin, _ id: TupleID, isPresent: Bool) {
        var all = pinsByGroup[pin.group, default: []].filter { $0.id != id }
        if isPresent { all.append((id, pin)) }
        pinsByGroup[pin.group] = all.isEmpty ? nil : all.sorted { $0.id > $1.id }
    }

    func set(topicMark id: TupleID, isPresent: Bool) {
        if isPresent { topicMarks.insert(id) } else { topicMarks.remove(id) }
    }
}

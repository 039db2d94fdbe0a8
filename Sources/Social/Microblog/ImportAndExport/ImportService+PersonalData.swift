import BlogIndexing
import BlogStore
import Localization
import TupleSpace

/// Imports lists, filters, notes and other things that users arrange for themselves.
extension ImportService {
    /// Adds the entries that are missing here. Existing ones stay unchanged.
    /// - Parameters:
    ///   - ids: the ids of posts that are here, by their ids in the file.
    ///   - attempt: performs one step, and records the reason if it is refused.
    /// - Returns: the entries whose person or post is missing.
    func complete(
        with new: PersonalExport, _ ids: [String: TupleID], as user: SignedInUser,
        _ attempt: (_ what: Phrase, _ body: () async throws -> Void) async throws -> Void
    ) async throws -> SkippedItems {
        let known = exports.personalExport(of: user.name)
        var leftOut = SkippedItems()
        for list in new.lists where !known.lists.contains(list) {
            try await attempt("Lists") {
                for name in try await complete(list, as: user) {
                    leftOut.add("People who could not be added to a list or collection", "\(list.title): \(name)")
                }
            }
        }
        for filter in new.filters where !known.filters.contains(filter) {
            try await attempt("Filters") { _ = try await timelines.add(filter.filter, as: user) }
        }
        for note in new.notes where !known.notes.contains(where: { $0.user == note.user }) {
            guard let account = accounts.account(named: note.user) else {
                leftOut.add("Notes about people who are not here", note.user.text)
                continue
            }
            try await attempt("Notes") { try await self.relationships.note(note.text, on: account.name, as: user) }
        }
        for pin in new.pins {
            guard let id = ids[pin.id] else {
                leftOut.add("Pins of posts that are not here")
                continue
            }
            guard !known.pins.contains(where: { $0.id == id.description }) else { continue }
            try await attempt("Pinned posts") { try await accounts.pin(id, true, as: user) }
        }
        for topic in new.featuredTopics where !known.featuredTopics.contains(topic) {
            try await attempt("Featured hashtags") { _ = try await accounts.feature(topic: topic, as: user) }
        }
        for name in new.endorsed where !known.endorsed.contains(name) {
            try await attempt("People you recommend") { try await accounts.endorse(name, true, as: user) }
        }
        for collection in new.collections where !known.collections.contains(where: { $0.name == collection.name }) {
            func collectable(_ name: AccountName) -> AccountName? {
                accounts.account(named: name).flatMap {
                    relationships.canCollect($0.name, in: .zero, for: user) ? $0.name : nil
                }
            }
            for name in collection.people where collectable(name) == nil {
                leftOut.add("People who could not be added to a list or collection", "\(collection.name): \(name)")
            }
            try await attempt("Collections") {
                let people = collection.people.compactMap(collectable)
                _ = try await relationships.add(collection.collection, with: people, as: user)
            }
        }
        for host in new.blockedHosts where !known.blockedHosts.contains(host) {
            try await attempt("Instances you block") { try await relationships.block(host: host, true, as: user) }
        }
        if known.preferences == Preferences().narrowed(by: new.preferences), new.preferences != known.preferences {
            try await attempt("Preferences") { try await accounts.set(new.preferences, as: user) }
        }
        return leftOut
    }

    /// Adds a list, or adds people to the existing list with the same title.
    /// - Returns: the people who cannot be on it, because they are unknown or the user does not follow them.
    private func complete(_ list: PersonalExport.List, as user: SignedInUser) async throws -> [AccountName] {
        var there = relationships.lists(of: user.name).first { $0.title == list.title }
        if there == nil {
            var new = UserList(title: list.title)
            new.replies = list.replies
            new.isExclusive = list.isExclusive
            there = try await relationships.add(new, as: user)
        }
        guard let id = there?.id else { return list.people }
        let people = index.read { state in
            let members = state.personal.members(ofList: id, of: user.name)
            guard let person = state.person(user.name) else { return [AccountName]() }
            let people = Set(list.people.compactMap { state.account($0.plain)?.name })
            return people.filter { members[$0] == nil && state.listTimelines.mayBeOnList($0, of: person) }
        }
        if !people.isEmpty { try await relationships.add(people, toList: id, as: user) }
        return index.read { state in
            let members = state.personal.members(ofList: id, of: user.name)
            return list.people.filter { state.account($0.plain).flatMap { members[$0.name] } == nil }
        }
    }
}

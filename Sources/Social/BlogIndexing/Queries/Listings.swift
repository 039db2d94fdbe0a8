import BlogModel
import TupleSpace

/// Decides which posts and people appear in lists. Mutes, limits and opt-outs only narrow what `ReadAccess` allows: a
/// post that is not listed can still be opened by its address.
package struct Listings {
    let state: BlogIndex.State

    /// Whether lists leave out a post or boost, because a rule limits the author. People who follow the author see it, and so do those who wanted
    /// notifications about them.
    func isLimited(_ id: TupleID, for reader: BlogIndex.Person?) -> Bool {
        guard state.hasLimits, let author = state.author(ofPost: state.facts.original(of: id)),
            state.isLimited(author), author != reader?.name
        else { return false }
        return reader.map { !$0.follows(author) && !$0.attention.accepts(author) } ?? true
    }

    /// The test of `ReadAccess` for lists that contain more than the reader asked for by name. They also leave out users
    /// whom the reader mutes, and remote users whom an admin limits.
    package func isListed(for reader: Reader?) -> (TupleID) -> Bool {
        let access = state.access(for: reader)
        let person = reader.name.flatMap(state.person)
        return { id in
            guard access.allows(id), !isLimited(id, for: person) else { return false }
            return person.map { !isHidden(id, from: $0) } ?? true
        }
    }

    /// The same for a group's own pages. Owners must find there what they look after, even if they block its author.
    func isListedInGroup(for reader: Reader) -> (TupleID) -> Bool {
        let isListed = isListed(for: reader)
        return { id in
            isListed(id)
                || state.groups.id(ofPost: id, ownedBy: reader) != nil
                    && state.author(ofPost: id).map { state.people.blocks(reader.name, $0) } == true
                    && state.access(for: reader).allows(id)
        }
    }

    /// Returns a test whether a search shows a post. Unlisted posts outside groups, and those of users who opted out of searches, are found by their author alone.
    package func isFound(by reader: Reader?) -> (TupleID) -> Bool {
        let isListed = isListed(for: reader)
        return { id in
            guard isListed(id) else { return false }
            let author = state.author(ofPost: id)
            if author == reader.name { return true }
            return
                (state.limited.visibility(of: id) != .unlisted
                || state.limited.topic(of: id).map { PostTopic($0).isGroup } == true)
                && author.map { state.preferences(of: $0).isIndexable } ?? true
        }
    }

    /// Whether the reader mutes or blocks the author or the booster.
    func isHidden(_ id: TupleID, from reader: BlogIndex.Person) -> Bool {
        if reader.muted.isEmpty, reader.blocked.isEmpty { return false }
        let boost = state.facts.boost(id)
        let authors = [boost.map { state.people.name(of: $0.by) }, state.author(ofPost: boost?.post ?? id)]
        return authors.contains { $0.map { reader.mutes($0) || reader.blocks($0) } ?? false }
    }

    /// Returns a test whether a reader sees a user in a list of people: the account exists, the site does not hide it, and neither blocks the other.
    /// - Parameter withBlocked: whether the reader sees also people whom they block themselves.
    package func isSeen(by reader: Reader?, withBlocked: Bool = false) -> (AccountName) -> Bool {
        let person = reader.name.flatMap { state.people.number(of: $0) }
        let isOutsider = state.outsiders.include(reader)
        return { name in
            guard state.hasAccount(name), !state.federation.isSuspended(name) else { return false }
            if isOutsider, !state.outsiders.isPublic(name) { return false }
            guard let reader else { return true }
            guard let other = state.people.number(of: name) else {
                return withBlocked
                    || person.map {
                        !state.people.blocks($0, name) && !state.people[$0].blockedHosts.contain(name, state.federation)
                    } ?? true
            }
            return !state.blocks.isBlocked(other, reader, withBlocked ? nil : person)
        }
    }

    /// Whether a reader sees the contents of a user's profile. The profile of a suspended user is visible only to that user, moderators and admins.
    package func seesProfile(of name: AccountName, _ reader: Reader?) -> Bool {
        guard !state.outsiders.hide(name, from: reader) else { return false }
        return name == reader.name || state.author(name).standing != .suspended || reader?.isStaff == true
    }

    /// Whether a reader sees whom a user follows, and who follows the user. The numbers are on the profile in any case.
    package func seesFollows(of name: AccountName, _ reader: Reader?) -> Bool {
        name == reader.name
            || !state.preferences(of: name).hidesFollows && seesProfile(of: name, reader) && isSeen(by: reader)(name)
    }
}

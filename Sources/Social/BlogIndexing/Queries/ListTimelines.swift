import BlogModel
import TupleSpace

/// The timelines of the lists of people that a user has made.
package struct ListTimelines {
    let state: BlogIndex.State

    /// The posts and boosts by the members of a user's list; nil if the user has no such list.
    package func posts(onList list: TupleID, of name: AccountName, _ page: StatusPage) -> PageIDs? {
        guard let isListed = isListed(on: list, of: name), let person = state.person(name) else { return nil }
        let members = state.personal.members(ofList: list, of: name).keys.filter { isOnList($0, of: person) }
        let lists = members.compactMap { state.person($0) }.flatMap { [$0.posts, $0.boosts] }
        return page.merge(lists, where: isListed)
    }

    /// Whether a new post or boost belongs on the user's list.
    package func isOnList(_ id: TupleID, by publisher: AccountName, list: TupleID, of name: AccountName) -> Bool {
        guard let person = state.person(name), state.personal.members(ofList: list, of: name)[publisher] != nil,
            isOnList(publisher, of: person)
        else { return false }
        return isListed(on: list, of: name)?(id) ?? false
    }

    /// Whether a member of a list still counts: the owner must follow the member, or be the member.
    private func isOnList(_ member: AccountName, of owner: BlogIndex.Person) -> Bool {
        member == owner.name || owner.follows(member)
    }

    /// Somebody who has not accepted the owner's follow yet can be added, too, and counts from then on.
    package func mayBeOnList(_ member: AccountName, of owner: BlogIndex.Person) -> Bool {
        isOnList(member, of: owner) || state.requests.hasAsked(owner.name, toFollow: member)
    }

    /// Returns a test whether a member's post or boost belongs on the list. The rules are those of the home timeline,
    /// but for replies.
    private func isListed(on list: TupleID, of name: AccountName) -> ((TupleID) -> Bool)? {
        guard let personal = state.personal[name], let list = personal.lists[list], let person = state.person(name)
        else {
            return nil
        }
        let (access, passesFollowOptions) = (
            state.access(for: .member(name)), state.homeTimeline.passesFollowOptions(of: name, atHome: false)
        )
        let members = personal.members[list.id] ?? [:]
        return { id in
            guard access.allows(id), state.homeTimeline.isWanted(id, atHomeOf: person), passesFollowOptions?(id) ?? true
            else { return false }
            guard let parent = state.threads.addressee(of: id),
                ![name, state.author(ofPost: id)].contains(parent.author)
            else {
                return true
            }
            switch list.replies {
            case .followed: return true
            case .list: return members[parent.author] != nil
            case .nobody: return false
            }
        }
    }
}

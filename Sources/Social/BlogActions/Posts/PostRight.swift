import BlogIndexing
import BlogModel
import BlogStore
import Localization
import TupleSpace

/// The right to look after a post. Its author has it, and so do the owners of its group. But a group keeps the coming
/// events of an author who is no longer in it.
struct PostRight {
    /// Nil for the author.
    private(set) var group: GroupID?
    /// The role that the transaction must check.
    private(set) var role = Account.Role.user
    /// These steps fail if the right has ended.
    private(set) var checks: [Transaction.Step] = []

    var isAuthor: Bool { group == nil }

    /// The reason why a user has no right to a post.
    static func refusal(of user: SignedInUser, to post: Post?) -> BlogError {
        post?.user == user.name
            ? .keptByGroup
            : BlogError(.notAllowed, "Only the author and the group’s owners can do that.")
    }

    private init() {}

    /// - Parameter post: it may be deleted.
    init?(of user: SignedInUser, to post: Post, in index: BlogIndex) {
        if post.user == user.name {
            self.init()
            guard post.details.event != nil || post.details.news != nil,
                !post.visibility.isClosed, let group = index.read({ $0.topicRights[post.topic.key] })
            else { return }
            if group.keeps(post.details, from: user.name, at: index.clock.now) { return nil }
            guard group.isGroup, group.id != .everybody, group.isMember(user.name) else { return }
            checks = [GroupSteps(group).require(TopicRight.reader, user.name, true)]
        } else {
            guard !post.visibility.isClosed, !post.user.isRemote, let id = index.read({ $0.groups.id(of: post) }) else {
                return nil
            }
            self.init(of: user, owning: id, in: index)
        }
    }

    init?(of user: SignedInUser, owning id: GroupID, in index: BlogIndex) {
        guard let state = index.read({ $0.groups[id] }), let ownership = state.ownership(of: user.account) else {
            return nil
        }
        let steps = GroupSteps(state)
        group = id
        checks = [steps.require(.deleted, nil, false)]
        if id != .everybody { checks.append(steps.require(owner: user.name)) }
        guard case .asAdmin = ownership else { return }
        guard user.role == .admin, user.mayModeratePosts else { return nil }
        role = .admin
    }
}

extension SignedInUser {
    /// Apps moderate only through the routes for moderators.
    var mayModeratePosts: Bool { role >= .moderator && (session.kind != .application || isModerating) }
}

import BlogModel
import Federation
import RecordCoding
import TupleSpace

/// Applies follows, and the records that decide whether they count.
///
/// Each follow either counts, and is in `FollowerTable` and its follower's `Person`, or waits in `FollowRequests`.
/// Every change ends in `settle`, which decides that from the current tuples alone, so their order does not matter.
struct FollowIndexer {
    let state: BlogIndex.State

    /// Takes the follows of newly hidden actors out of the numbers on profiles, and puts those of restored actors back.
    func recountHiddenFollows() {
        for name in state.federation.suspensions.takeChanged() {
            state.followers.setHidden(
                name, state.federation.suspensions.isHidden(name), following: state.people.followed(by: name).keys)
        }
    }

    /// Applies a follow that was written or removed.
    func follow(_ other: AccountName, _ id: TupleID, by name: AccountName, isPresent: Bool) {
        let (pair, former) = (FollowRequests.Pair(name, other), state.follows.follow(other, by: name))
        if former == nil {
            // Each page of the home timeline reads the posts of every followed user, so their number is limited.
            let person = state.people.register(name)
            let count = state.people[person].following.count + state.requests.asked(by: name).count
            guard isPresent, count < BlogLimits.follows else { return }
        }
        let latest = state.repeated.change(
            .init(.follow, by: name, other.text), id, isPresent: isPresent, former: former)
        settle(pair, latest, isNews: isPresent)
    }

    /// Puts a follow among those that count, or among those that wait.
    /// - Parameter latest: the latest tuple that states the follow; nil if there is none.
    private func settle(_ pair: FollowRequests.Pair, _ latest: TupleID?, isNews: Bool = false) {
        let limit = state.requests.limit(pair)
        var counting = latest.flatMap { $0 < limit ? $0 : nil }
        if latest != nil, counting == nil {
            // A program may have written the follow again after the other person had agreed.
            counting = state.repeated.newest(.init(.follow, by: pair.follower, pair.followed.text), below: limit)
        }
        setFollow(pair, counting, isNews: isNews)
        setRequest(pair, counting == nil ? latest : nil, isNews: isNews)
        if pair.followed.isRemote, state.federation.setWanted(pair.followed, state.follows.isWanted(pair.followed)),
            !state.isReopening
        {
            state.fanOut.schedule(.retentionOfPosts(by: pair.followed))
        }
    }

    /// Decides again about a follow, because somebody has agreed to it or no longer does.
    private func settle(_ pair: FollowRequests.Pair) {
        guard let known = state.follows.follow(pair.followed, by: pair.follower) else { return }
        settle(pair, state.repeated.newest(.init(.follow, by: pair.follower, pair.followed.text)) ?? known)
    }

    func settle(allFollowsOf name: AccountName) {
        for follower in state.follows.followersAndRequesters(of: name) { settle(.init(follower, name)) }
    }

    private func setFollow(_ pair: FollowRequests.Pair, _ now: TupleID?, isNews: Bool) {
        let (name, other) = (pair.follower, pair.followed)
        let former = state.followers.follow(of: other, by: name)
        guard former != now else { return }
        state.people.setFollow(of: other, by: name, to: now)
        if let former { state.notifier.retract(other, former, only: .follow) }
        if let now {
            notify(
                other, .init(id: NotificationID(now), kind: .follow, from: name, post: nil),
                isNews: isNews && former == nil)
        }
    }

    private func setRequest(_ pair: FollowRequests.Pair, _ now: TupleID?, isNews: Bool) {
        let (name, other) = (pair.follower, pair.followed)
        let former = state.requests.request(to: other, by: name)
        guard former != now else { return }
        state.requests.setWaiting(pair, to: now)
        if let former { state.notifier.retract(other, former, only: .followRequest) }
        guard let now else { return }
        notify(
            other, .init(id: NotificationID(now), kind: .followRequest, from: name, post: nil),
            isNews: isNews && former == nil)
    }

    private func notify(_ name: AccountName, _ notification: BlogNotification, isNews: Bool) {
        state.notifier.notify(name, notification)
        if !isNews { state.newNotifications.drop { $0.name == name && $0.notification == notification } }
    }

    func change(approvesFollowers record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, record[.isSet] == .bool(true) else { return }
        state.requests.approve(record.by, id, isPresent: isPresent)
        state.fanOut.schedule(.follows(of: record.by))
    }

    func change(approvedFollower record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let follower = record[.user].name else { return }
        state.requests.agree(.init(follower, record.by), id, isPresent: isPresent)
        settle(.init(follower, record.by))
    }

    func change(heldFollower record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard let follower = record[.user].name else { return }
        state.requests.hold(.init(follower, record.by), id, isPresent: isPresent)
        settle(.init(follower, record.by))
    }

    func change(successor record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard record.isWellFormed, let account = record[.actor].text else { return }
        state.requests.setSuccessor(of: record.by, to: isPresent ? account : nil, id)
    }

    /// Lets a limited user's new follows wait for approval.
    /// - Parameter id: nil when the limit has ended. Then the follows that wait only because of it count.
    func holdFollows(by name: AccountName, above id: TupleID?) {
        guard state.requests.holdFollows(by: name, above: id) else { return }
        for other in state.requests.asked(by: name).union(state.people.followed(by: name).keys) {
            settle(.init(name, other))
        }
    }

    /// Applies a tuple about remote users: they have accepted a follow, or have moved.
    func decide(byRemoteTuple fields: [Value], _ id: TupleID, isPresent: Bool) {
        if let follow = RemoteFollow(fields) {
            let pair = FollowRequests.Pair(AccountName(follow.follower), AccountName(follow.followed))
            guard pair.followed.isRemote else { return }
            state.requests.agree(pair, id, isPresent: isPresent)
            settle(pair)
        } else if let row = RemotePerson.layout.row(fields), let name = row[.name].name, let entries = row[.map].entries
        {
            state.requests.setSuccessor(of: name, to: isPresent ? entries["successor"]?.text : nil, id)
        }
    }

    /// Follows of remote users need an `Accept` as soon as federation is on for the first time.
    func noteFederation() {
        guard state.federation.setting != nil, state.requests.requireRemoteAccepts() else { return }
        for name in state.followers.followed where name.isRemote { settle(allFollowsOf: name) }
    }
}

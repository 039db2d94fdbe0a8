import BlogIndexing
import BlogModel
import Federation
import TupleSpace

/// The part of the `LatestState` that other instances know, too: the follows to and from them, and which of their actors are suspended. They
/// never send these again, so a restore would leave the two sides different for good.
struct CarriedFollows: Equatable, Sendable {
    struct Outgoing: Equatable, Sendable {
        /// See `SentID`. Nil in a state of release 0.3.0.
        var id: TupleID?
        var isAccepted: Bool
    }

    /// The follows by remote actors, each with whether it is accepted.
    var incoming: [RemoteFollow: Bool] = [:]
    /// The follows of remote actors, whether or not they are accepted. The ids in the keys are empty.
    var outgoing: [RemoteFollow: Outgoing] = [:]
    /// The actors of these follows, and the suspended ones. They have only what deliveries need, because the state is written often.
    var actors: Set<RemotePerson> = []

    /// The tuples of the encoded state. The first one says that the state has this part at all.
    var tuples: [[Value]] {
        var tuples: [[Value]] = [[.string("follows")]]
        tuples += incoming.map { [.string("incoming follow"), .list($0.key.fields), .bool($0.value)] }
        // Release 0.3.0 ignores the fields after the list.
        for (follow, sent) in outgoing {
            let id: Value = sent.id.map { .id($0) } ?? .null
            tuples.append([.string("outgoing follow"), .list(follow.fields), id, .bool(sent.isAccepted)])
        }
        tuples += actors.map { [.string("linked actor"), .list($0.fields)] }
        return tuples
    }

    /// - Returns: false if the tuple is none of `tuples`.
    mutating func read(_ fields: [Value]) -> Bool {
        guard case .list(let record)? = fields.dropFirst().first else { return false }
        switch (fields[0].text, RemoteFollow(record)) {
        case ("incoming follow", let follow?): incoming[follow] = fields.last == .bool(true)
        case ("outgoing follow", let follow?):
            outgoing[follow] = Outgoing(id: fields.dropFirst(2).first?.tupleID, isAccepted: fields.last == .bool(true))
        case ("linked actor", _): if let actor = RemotePerson(record) { actors.insert(actor) }
        default: return false
        }
        return true
    }

    /// Nil if the site has never federated.
    static func current(in state: BlogIndex.State) -> CarriedFollows? {
        guard state.federation.setting != nil else { return nil }
        var (carried, linked) = (CarriedFollows(), Set<AccountName>())
        for (name, follower, follow) in state.federation.follows.incoming() {
            let record = RemoteFollow(of: name.text, by: follower.text, id: follow.id)
            carried.incoming[record] = state.followers.contains(follower, of: name)
            linked.insert(follower)
        }
        for known in state.federation.actors.all {
            guard let person = known.account.remote else { continue }
            let name = AccountName(person.name)
            let locals = state.follows.followersAndRequesters(of: name).filter(state.isLocal)
            for local in locals {
                carried.outgoing[RemoteFollow(of: name.text, by: local.text, id: "")] = Outgoing(
                    id: state.follows.askedFollow(of: name, by: local).map(state.federation.sentID),
                    isAccepted: state.followers.contains(local, of: name))
            }
            guard person.isSuspended || !locals.isEmpty || linked.contains(name) else { continue }
            var actor = RemotePerson(id: person.id, name: person.name, inbox: person.inbox)
            (actor.newHandle, actor.sharedInbox) = (person.newHandle, person.sharedInbox)
            actor.isSuspended = person.isSuspended
            carried.actors.insert(actor)
        }
        return carried
    }
}

import TupleJSON

/// The effects of requests to quote or reply, of responses to ours, of pins, and of relays.
extension Interpreter {
    func effect(ofRequest activity: IncomingActivity, to interaction: Interaction) -> ActivityEffect {
        guard let post = known.post(uri: activity.objectID), !post.isRemote, post.isForAll || interaction == .reply,
            let instrument = activity.instrument, let id = instrument.address,
            RemoteURL.areOfOneHost(id, activity.actor)
        else { return .nothing }
        let note = Note(in: ["object": instrument])
        guard note.map({ $0.author == activity.actor }) ?? true else { return .nothing }
        return .apply(.request(interaction, about: post, instrument: id, note))
    }

    /// The effect of an `Accept` or `Reject` of a quote, reply or boost; nil for other activities.
    func effect(ofResponse activity: IncomingActivity, by person: RemotePerson?) -> ActivityEffect? {
        guard ["Accept", "Reject"].contains(activity.type), let person else { return nil }
        let id = activity.object["instrument"]?.id ?? activity.objectID
        if let boost = site.boost(id) {
            return response(activity, to: .boost, KnownPost(id: boost.fact, author: boost.person, isForAll: true))
        }
        // The ids of our requests and of our `Create` begin with that of the post.
        guard let post = known.post(uri: RemoteURL.document(of: id)) else {
            return announcesReply(activity, by: person) && known.allows(id) ? .object(id) : nil
        }
        let isQuote =
            activity.objectID == site.quoteRequest(for: post.id)
            || activity.object.types.contains(Interaction.quote.request)
        // A stored remote reply is shown unless it is rejected.
        guard !post.isRemote || !isQuote && activity.type == "Reject" else { return nil }
        return response(activity, to: isQuote ? .quote : .reply, post)
    }

    private func response(_ activity: IncomingActivity, to interaction: Interaction, _ post: KnownPost)
        -> ActivityEffect
    {
        guard activity.type == "Accept" else { return .apply(.response(interaction, to: post, approval: nil)) }
        guard let approval = activity.result ?? (interaction == .quote ? nil : activity.id),
            RemoteURL.areOfOneHost(approval, activity.actor)
        else { return .nothing }
        return .apply(.response(interaction, to: post, approval: approval))
    }

    /// Whether a followed author may be telling followers of an approved reply. GoToSocial does not forward the reply itself.
    private func announcesReply(_ activity: IncomingActivity, by person: RemotePerson) -> Bool {
        guard activity.type == "Accept", !activity.object.types.contains("Follow"), known.isFollowed(person.name) else {
            return false
        }
        guard let target = activity.target ?? activity.object["object"]?.id else {
            return activity.people.contains(where: Documents.everybody.contains)
        }
        return known.post(uri: target)?.author == person.name
    }

    func effect(ofPin activity: IncomingActivity, by person: RemotePerson?) -> ActivityEffect {
        // Earlier releases did not store the address of the collection.
        guard let person, let target = activity.target,
            person.featured.map({ $0 == target }) ?? target.hasSuffix("/featured"),
            RemoteURL.areOfOneHost(activity.objectID, person.id)
        else { return .nothing }
        return .apply(.pin(uri: activity.objectID, isSet: activity.type == "Add"))
    }

    /// The effect of an activity that a relay has signed; nil if the usual rules apply.
    func effect(of activity: IncomingActivity, from relay: Relay, isForwarded: Bool) -> ActivityEffect? {
        switch activity.type {
        case "Accept", "Reject":
            return !isForwarded && activity.objectID == relay.follow
                ? .apply(.relay(.responded(to: relay.follow, isAccepted: activity.type == "Accept"))) : nil
        case "Follow": return !isForwarded && activity.objectID == site.actor ? .apply(.relay(.follows)) : nil
        case "Announce" where !isForwarded, "Create":
            guard relay.state == .accepted else { return nil }
            let isWanted =
                activity.announced == nil && known.post(uri: activity.objectID) == nil
                && known.allows(activity.objectID)
            return isWanted ? .apply(.relay(.offers(activity.objectID))) : .nothing
        case "Update" where relay.state == .accepted:
            // The fetch of the post itself may still be running, and return the text from before the edit.
            guard let note = activity.note, note.updated != nil, isRecent(note), known.post(uri: note.id) == nil,
                note.isForAll, known.allows(note.id)
            else { return nil }
            return .object(note.id)
        default: return nil
        }
    }
}

/// An activity of a relay to which this site subscribes.
package enum RelayEvent: Sendable {
    /// The relay accepts or rejects our `Follow` with this id.
    case responded(to: String, isAccepted: Bool)
    /// The relay follows the instance actor.
    case follows
    /// The relay names a post, which must be fetched from its origin.
    case offers(String)
}

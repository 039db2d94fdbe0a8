import TupleJSON
import TupleSpace

extension OutboxEntry {
    /// The id of the actor who sends the activity, and whose key signs it. Reports come from the site, so that nobody
    /// learns who wrote them.
    package func sender(at site: SiteAddress) -> String { action == .report ? site.actor : site.person(person) }
}

/// An outbox entry as the ActivityPub activity that other instances receive.
package struct OutgoingActivity: Sendable {
    /// The object of the activity.
    package enum Object: Sendable {
        /// The post that is created or edited. A deleted post needs no content.
        case note(OutgoingNote)
        /// The profile that has changed.
        case person(OutgoingPerson)
        /// The id of a local or remote actor or post. For `accept` and `reject`, it is that of the follower, and for
        /// `move` that of the new account.
        case id(String)
        /// The ids of the person and the posts that are reported, the person first.
        case report([String], comment: String)
        /// The object is the local post that the outbox entry names.
        case none
    }

    package var entry: OutboxEntry
    package var object: Object
    /// The ids of the people who are addressed by name, besides the followers.
    package var people: [String] = []
    /// The id of the document by which the author of a boosted post approves.
    package var approval: String?

    package init(_ entry: OutboxEntry, _ object: Object) {
        self.entry = entry
        self.object = object
    }

    /// The complete document, with its context. It is the same for all recipients and at each try.
    package func json(at site: SiteAddress) -> JSON { JSON.object([Documents.context]).adding(body(at: site)) }

    /// The bytes that inboxes get. An activity that others may pass on has a signature inside.
    package func bytes(at site: SiteAddress, signedWith key: SigningKey) -> [UInt8] {
        if entry.action == .forward { return Array((entry.subject ?? "").utf8) }
        let document = json(at: site)
        let isPublic = ["to", "cc"].contains { document[$0]?.ids.contains(Documents.everybody[0]) == true }
        // The deletion of a post for few readers is addressed to the public, too.
        let isClosed = entry.action == .delete && (entry.isForFollowers || !entry.to.isEmpty)
        guard isPublic && !isClosed || entry.action == .move else { return document.bytes }
        let signature = DocumentSignature(
            creator: SiteAddress.key(of: entry.sender(at: site)),
            created: JSON.time(entry.id.milliseconds).string ?? "")
        return signature.added(to: document, with: key).bytes
    }

    /// The document without its context.
    func body(at site: SiteAddress) -> JSON { body(of: entry.action, at: site) }

    private func body(of action: OutboxEntry.Action, at site: SiteAddress) -> JSON {
        let (actor, post) = (site.person(entry.person), site.post(entry.object))
        let everybody: JSON = ["to": .list([Documents.everybody[0]])]
        switch action {
        case .post: return activity("Create", "\(post)#create", at: site).adding(note(at: site))
        case .edit, .refresh: return activity("Update", "\(post)#update/\(entry.id)", at: site).adding(note(at: site))
        case .deleting, .delete:
            return activity("Delete", "\(post)#delete", at: site).adding(everybody)
                .adding(["object": ["id": .string(post), "type": "Tombstone"]])
        case .boost:
            let followers = site.followers(of: entry.person)
            return activity("Announce", site.boost(by: entry.person, entry.object), at: site)
                .adding(["published": .time(entry.id.milliseconds)]).adding(everybody)
                .adding(["cc": .list([followers] + people), "object": target(at: site)])
                .adding(approval.map { ["approvedBy": .string($0)] } ?? [:])
        case .like: return personal("Like", "\(actor)#likes/\(entry.object)", at: site)
        case .follow: return personal("Follow", site.follow(by: entry.person, entry.object), at: site)
        case .block: return personal("Block", "\(actor)#blocks/\(entry.object)", at: site)
        case .undoBoost: return undo(.boost, at: site)
        case .undoLike: return undo(.like, at: site)
        case .undoFollow: return undo(.follow, at: site)
        case .undoBlock: return undo(.block, at: site)
        case .accept: return answer("Accept", "\(actor)#accepts/\(entry.id)", at: site)
        case .reject: return answer("Reject", "\(actor)#rejects/\(entry.id)", at: site)
        case .profile:
            return activity("Update", "\(actor)#update/\(entry.id)", at: site).adding(everybody)
                .adding(["cc": .list([site.followers(of: entry.person)]), "object": target(at: site)])
        case .deleteAccount:
            return activity("Delete", "\(actor)#delete", at: site).adding(everybody).adding(["object": .string(actor)])
        case .move:
            return activity("Move", "\(actor)#moves/\(entry.object)", at: site)
                .adding(["to": .list([site.followers(of: entry.person)]), "object": .string(actor)])
                .adding(["target": target(at: site)])
        case .report: return report(at: site)
        case .pin, .unpin:
            return activity(action == .pin ? "Add" : "Remove", "\(actor)#pins/\(entry.id)", at: site)
                .adding(["object": .string(post), "target": .string(site.featured(by: entry.person))])
        case .vote: return vote(at: site)
        case .requestQuote: return quoteRequest(at: site)
        case .acceptQuote, .rejectQuote: return response(to: .quote, isAccepted: action == .acceptQuote, at: site)
        case .acceptReply, .rejectReply: return response(to: .reply, isAccepted: action == .acceptReply, at: site)
        case .revokeQuote: return revocation(at: site)
        case .forward: return [:]
        }
    }

    func activity(_ type: String, _ id: String, at site: SiteAddress) -> JSON {
        ["id": .string(id), "type": .string(type), "actor": .string(entry.sender(at: site))]
    }

    /// Nothing in a report says who wrote it.
    private func report(at site: SiteAddress) -> JSON {
        guard case .report(let objects, let comment) = object else { return [:] }
        return activity("Flag", "\(site.actor)#reports/\(entry.object)", at: site)
            .adding(people.isEmpty ? [:] : ["to": .list(people)])
            .adding(["object": .list(objects), "content": .string(comment)])
    }

    /// An activity that is addressed only to the actor whom it concerns.
    private func personal(_ type: String, _ id: String, at site: SiteAddress) -> JSON {
        activity(type, id, at: site).adding(people.isEmpty ? [:] : ["to": .list(people)])
            .adding(["object": target(at: site)])
    }

    /// The members of an activity that creates or changes a note.
    private func note(at site: SiteAddress) -> JSON {
        guard case .note(var note) = object else { return ["object": target(at: site)] }
        // Other instances apply an edit only if it is newer than what they have.
        if entry.action == .edit, note.updated == nil { note.updated = entry.id.milliseconds }
        let time = entry.action == .edit ? note.updated ?? note.published : note.published
        return JSON.object([JSON.Member("published", .time(time))])
            .adding(note.addresses(at: site, also: people)).adding(["object": note.json(at: site, also: people)])
    }

    /// Some instances do not know the undone activity by its id, so it is repeated.
    private func undo(_ action: OutboxEntry.Action, at site: SiteAddress) -> JSON {
        let undone = body(of: action, at: site)
        var addresses: [JSON.Member] = []
        for name in ["to", "cc"] { if let ids = undone[name] { addresses.append(JSON.Member(name, ids)) } }
        return activity("Undo", "\(undone["id"]?.string ?? "")/undo", at: site).adding(.object(addresses))
            .adding(["object": undone])
    }

    /// Accepts or rejects the `Follow` of the remote actor whose id is the object.
    private func answer(_ type: String, _ id: String, at site: SiteAddress) -> JSON {
        let follower = target(at: site)
        let follow = JSON.members([
            "id": entry.uri.flatMap(JSON.written), "type": "Follow", "actor": follower,
            "object": .string(site.person(entry.person)),
        ])
        return activity(type, id, at: site).adding(["to": [follower], "object": follow])
    }

    func target(at site: SiteAddress) -> JSON {
        switch object {
        case .note(let note): note.json(at: site, also: people)
        case .person(let person): person.json(at: site)
        case .id(let id): .string(id)
        case .report(let objects, _): .list(objects)
        case .none: .string(site.post(entry.post == TupleID(0) ? entry.object : entry.post))
        }
    }
}

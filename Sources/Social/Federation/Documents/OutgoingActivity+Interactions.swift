import TupleJSON
import TupleSpace

/// Votes, and the activities that ask for, give and withdraw an author's consent.
extension OutgoingActivity {
    func vote(at site: SiteAddress) -> JSON {
        let actor = site.person(entry.person)
        let id = "\(actor)#votes/\(entry.id)"
        let note: JSON = [
            "id": .string(id), "type": "Note", "attributedTo": .string(actor), "to": .list(people),
            "name": .string(entry.subject ?? ""),
            "inReplyTo": target(at: site),
        ]
        return activity("Create", "\(id)/create", at: site).adding(["to": .list(people), "object": note])
    }

    func quoteRequest(at site: SiteAddress) -> JSON {
        guard case .note(let note) = object else { return [:] }
        return activity(Interaction.quote.request, site.quoteRequest(for: note.id), at: site)
            .adding(["to": .list(people), "object": .string(note.quote ?? ""), "instrument": note.json(at: site)])
    }

    /// The object is the request. A reply that came without a request is the object itself.
    func response(to interaction: Interaction, isAccepted: Bool, at site: SiteAddress) -> JSON {
        let (subject, post) = (entry.subject ?? "", JSON.string(site.post(entry.object)))
        let request = entry.uri.map { id -> JSON in
            [
                "id": .string(id), "type": .string(interaction.request), "actor": target(at: site), "object": post,
                "instrument": .string(subject),
            ]
        }
        return activity(
            isAccepted ? "Accept" : "Reject", "\(site.person(entry.person))#responses/\(entry.id)", at: site
        )
        .adding(["to": .list(people), "object": request ?? .string(subject), "target": post])
        .adding(
            isAccepted ? ["result": .string(site.approval(interaction.token(for: subject), about: entry.object))] : [:])
    }

    func revocation(at site: SiteAddress) -> JSON {
        let subject = entry.subject ?? ""
        let token =
            if case .post(let id)? = site.target(of: subject) { id.description } else {
                Interaction.quote.token(for: subject)
            }
        let id = site.approval(token, about: entry.object)
        // GoToSocial responds with 500 to an object of an unknown type. Mastodon finds the approval by its id.
        let tombstone: JSON = ["id": .string(id), "type": "Tombstone"]
        return activity("Delete", "\(id)#delete/\(entry.id)", at: site).adding([
            "to": .list([Documents.everybody[0]]), "object": tombstone,
        ])
    }
}

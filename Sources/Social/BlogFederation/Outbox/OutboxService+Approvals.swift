import BlogActions
import BlogIndexing
import BlogModel
import BlogStore
import Federation
import RecordCoding
import TupleJSON
import TupleSpace

/// The approvals of quotes, replies and boosts, as other instances see them.
extension OutboxService {
    /// Adds the quoted post and the approvals to the note of a local post.
    package func addApprovals(to note: inout OutgoingNote, at site: SiteAddress) async throws {
        let id = note.id
        note.replyApproval = index.read { state in
            guard let parent = state.parent(of: id), state.details(of: parent.post)?.replyRule != nil,
                !state.threads.isUnwelcome(id, below: parent.post)
            else { return nil }
            return parent.author.isRemote
                ? state.replyRules.approval(of: .reply, id, by: parent.author)
                : site.approval("r\(id)", about: parent.post)
        }
        let quote = index.read { state -> (post: TupleID, approval: String?)? in
            guard let quoted = state.quoted(by: id), let author = state.author(ofPost: quoted),
                [nil, .pending].contains(state.quoteRules.refusal(ofQuotesOf: quoted)(id))
            else { return nil }
            if author == state.author(ofPost: id) { return (quoted, nil) }
            return (
                quoted,
                author.isRemote
                    ? state.replyRules.approval(of: .quote, id, by: author)
                    : site.approval(id.description, about: quoted)
            )
        }
        guard let quote, let uri = try await uri(of: quote.post, at: site) else { return }
        note.quote = uri
        note.quoteApproval = quote.approval
    }

    /// The id of the document by which a remote author has approved a boost.
    package func approval(ofBoost boost: TupleID, of post: KnownPost) -> String? {
        let id = index.read { $0.federation.approval(for: .boost(boost, of: post.id, AccountName(post.author))) }
        return id == "" ? nil : id
    }

    /// The document by which the author of a local post approves of a quote or reply; nil if the author does not, or no longer does.
    package func approval(_ token: String, about post: TupleID, at site: SiteAddress) async throws -> JSON? {
        guard
            let author = index.read({
                $0.federatedPosts.isPublic(post) || $0.federatedPosts.isSent(post) ? $0.author(ofPost: post) : nil
            })
        else {
            return nil
        }
        if token.hasPrefix("r"), let reply = TupleID(token.dropFirst()) {
            guard
                index.read({
                    $0.parent(of: reply)?.post == post && $0.federatedPosts.isSent(reply)
                        && !$0.threads.isUnwelcome(reply, below: post)
                })
            else { return nil }
            return Interaction.reply.approval(
                site.approval(token, about: post), of: site.post(reply), about: site.post(post),
                by: site.person(author.text))
        }
        let uri: String
        if let quote = TupleID(token) {
            guard index.read({ $0.quoted(by: quote) == post && $0.federatedPosts.isSent(quote) }) else { return nil }
            uri = site.post(quote)
        } else {
            // Another server may have sent the `Accept` a moment ago.
            let found = try await server.read(
                GrantedApproval.template(token, about: post, by: author), from: BlogSpaces.relations, timeout: .none,
                consistency: .linearizable)
            guard let granted = GrantedApproval.layout.row(found.tuple)?[.activity].text else { return nil }
            uri = granted
        }
        let interaction = Interaction.allCases.first { $0.token(for: uri) == token } ?? .quote
        if interaction == .quote, let quote = federation.post(uri: uri),
            index.read({ $0.quoteRules.refusal(ofQuotesOf: post)(quote.id) }) != nil
        {
            return nil
        }
        return interaction.approval(
            site.approval(token, about: post), of: uri, about: site.post(post), by: site.person(author.text))
    }
}

import HexCoding
import Sodium
import TupleJSON

/// A kind of post for which the author of another post can ask to be asked: FEP-044f, and GoToSocial's interaction policies.
package enum Interaction: String, Sendable, CaseIterable {
    case quote = "Quote"
    case reply = "Reply"
    case boost = "Announce"

    /// The types of the activity that asks, and of the document that proves the approval.
    var request: String { "\(rawValue)Request" }
    private var authorization: String { "\(rawValue)Authorization" }

    /// The last part of the address of an approval. A local quote has its own id there, and a local reply `r` and its id.
    /// - Parameter post: the id of the quote or reply.
    package func token(for post: String) -> String {
        "\(rawValue.lowercased())-\(Hex.encode(SHA256.hash(post)).prefix(32))"
    }

    /// The document by which `author` approves of `post`, which quotes or replies to `target`. All are ids.
    package func approval(_ id: String, of post: String, about target: String, by author: String) -> JSON {
        [
            "id": .string(id), "type": .string(authorization), "attributedTo": .string(author),
            "interactingObject": .string(post),
            "interactionTarget": .string(target),
        ]
    }

    /// Whether a fetched document is such an approval.
    package func isApproval(
        _ result: FetchResult, _ id: String, of post: String, about target: String, by author: String
    ) -> Bool {
        guard case .found(let document, let url) = result, RemoteURL.areOfOneHost(id, author),
            RemoteURL.areOfOneHost(url, author)
        else { return false }
        // GoToSocial's `Accept` is its own proof if it has no `result`.
        if self == .boost, document.types.contains("Accept") {
            return document.id == id && document["actor"]?.ids == [author] && document["object"]?.ids == [post]
                && document["target"]?.ids ?? [target] == [target]
        }
        return document.types.contains(authorization) && document.id == id && document["attributedTo"]?.ids == [author]
            && document["interactingObject"]?.ids == [post] && document["interactionTarget"]?.ids == [target]
    }
}

/// The people who may quote or reply to a post, besides its author.
package enum QuotePolicy: String, Sendable, CaseIterable {
    case everybody = "public"
    case followers, nobody

    package var rule: InteractionRule { InteractionRule(automatic: self) }
}

/// The people who may quote, boost or reply to a post: at once, or if its author approves.
package struct InteractionRule: Hashable, Sendable {
    package var automatic: QuotePolicy
    package var manual: QuotePolicy
    /// Whether a rule for boosts lists the people whom the post mentions. They need no approval, and never get one.
    package var allowsMentioned = false

    package init(automatic: QuotePolicy, manual: QuotePolicy = .nobody) {
        self.automatic = automatic
        self.manual = manual
    }

    /// - Parameter named: the ids of the people whom the post addresses. They may always reply.
    init?(_ rule: JSON?, of author: String, besides named: [String] = []) {
        guard let rule, case .object = rule else { return nil }
        // The second names are those of GoToSocial before 0.20.
        func group(_ names: String...) -> QuotePolicy {
            let ids = names.flatMap { rule[$0]?.ids ?? [] }
            if ids.contains(where: Documents.everybody.contains) { return .everybody }
            return ids.contains { Note.isFollowers($0, of: author) } ? .followers : .nobody
        }
        self.init(automatic: group("automaticApproval", "always"), manual: group("manualApproval", "approvalRequired"))
        // Only the author's instance knows who is in other collections, so it is asked.
        let known = Set(named + [author])
        let ids = ["automaticApproval", "always", "manualApproval", "approvalRequired"].flatMap { rule[$0]?.ids ?? [] }
        if automatic != .everybody, ids.contains(where: { !known.contains($0) && !Note.isFollowers($0, of: author) }) {
            manual = .everybody
        }
    }

    /// Reads a rule that may list the mentioned people.
    init?(_ rule: JSON?, of author: String, mentioning mentioned: [String]) {
        let listed = Set(["automaticApproval", "always"].flatMap { rule?[$0]?.ids ?? [] })
        let areListed = !mentioned.isEmpty && listed.isSuperset(of: mentioned)
        self.init(rule, of: author, besides: areListed ? mentioned : [])
        allowsMentioned = areListed
    }

    /// - Parameter always: the ids of further actors who need no approval.
    func json(by author: String, also always: [String] = [], at site: SiteAddress) -> JSON {
        let ids =
            switch automatic {
            case .everybody: [Documents.everybody[0]]
            case .followers: [site.followers(of: author)] + always
            case .nobody: [site.person(author)] + always
            }
        return ["automaticApproval": .list(ids)]
    }

    /// The stored form, such as `followers public`.
    package var text: String {
        let groups = manual == .nobody ? automatic.rawValue : "\(automatic.rawValue) \(manual.rawValue)"
        return allowsMentioned ? "\(groups) mentioned" : groups
    }

    package init?(text: String) {
        let groups = text.prefix(32).split(separator: " ").compactMap { QuotePolicy(rawValue: String($0)) }
        guard let first = groups.first else { return nil }
        self.init(automatic: first, manual: groups.dropFirst().first ?? .nobody)
        allowsMentioned = text.hasSuffix(" mentioned")
    }
}

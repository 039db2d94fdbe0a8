import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// Finds the people and the conversation to which a private message goes.
package struct MessageRecipients: PagePart {
    package let parts: PageParts

    /// The address of a direct post in its conversation, or of the post itself if the user sees no such conversation.
    func path(ofMessage post: TupleID, for user: SignedInUser) -> String {
        timelines.conversation(with: post, of: user).map { "/messages/\($0)#post-\(post)" }
            ?? PagePath.id(ofPost: post)
    }

    /// The message that new ones in a conversation reply to; nil if there is no such conversation.
    func firstMessage(onPage path: String, _ viewer: Viewer) async -> TupleID? {
        let parts = path.split(separator: "/")
        guard let user = viewer.user, parts.count == 2, parts[0] == "messages", let id = UInt64(parts[1]) else {
            return nil
        }
        return try? await timelines.conversation(id, before: nil, upTo: 1, of: user).first
    }

    /// The conversation that a new message to these people continues; nil unless they are one person.
    func conversation(with handles: [AccountName], of user: SignedInUser) -> (id: UInt64, first: TupleID)? {
        guard handles.count == 1, let person = accounts.account(handle: handles[0]) else { return nil }
        return timelines.conversation(withOnly: person.name, of: user)
    }

    /// The names in the field of recipients, without their `@`.
    package static func words(in text: String) -> [String] {
        text.split { $0.isWhitespace || ",;，、；".contains($0) }.map { String($0.drop { $0 == "@" || $0 == "＠" }) }
    }

    /// The people in the field of recipients, and what is wrong with the other names.
    func recipients(
        _ text: String, _ origin: RequestOrigin, _ viewer: Viewer
    ) async throws -> (people: [AccountName], problems: [String]) {
        var (people, problems): ([AccountName], [String]) = ([], [])
        for word in Self.words(in: text) {
            do {
                let name = try await recipient(word, origin, viewer)
                if !people.contains(name) { people.append(name) }
            } catch let problem as BlogError where problem.kind != .signedOut { problems.append(viewer.say(problem)) }
        }
        return (people, problems)
    }

    /// - Parameter origin: people may also write `bob@here`.
    /// - Throws: the reason in words if there is no such person.
    private func recipient(
        _ text: String, _ origin: RequestOrigin, _ viewer: Viewer
    ) async throws -> AccountName {
        let name = origin.localName(text) ?? AccountName(text)
        if let known = accounts.account(handle: name), !known.isStranger || known.remote != nil {
            return known.handle
        }
        if name.isRemote, viewer.isFederated, let user = viewer.user,
            case .person(let found)? = try await federation.find("@\(name)", by: user)
        {
            return accounts.account(named: found)?.handle ?? found
        }
        throw BlogError(.notFound, "There is no account \(String(text.prefix(64))).")
    }
}

extension PagePart {
    var messageRecipients: MessageRecipients { MessageRecipients(parts: parts) }
}

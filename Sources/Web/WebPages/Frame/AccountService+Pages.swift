import HTMLTemplates
import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP

extension AccountService {
    /// The person whom the address names.
    func addressedAccount(_ context: RequestContext, for reader: Reader?) throws(APIError) -> Account {
        guard let account = account(named: AccountName(context.parameter("user")), for: reader) else {
            throw APIError(.notFound, "not-found", "there is nobody of that name")
        }
        return account
    }

    /// Whether the timeline's person does not exist. Deleted accounts count as such. Without accounts, anybody may
    /// write under any name.
    func isNobody(_ timeline: Timeline, hasPosts: Bool, for reader: Reader?) async throws -> Bool {
        guard case .user = timeline, !hasPosts else { return false }
        return try await hasAccounts() && !isSomebody(timeline, for: reader)
    }

    func isSomebody(_ timeline: Timeline, for reader: Reader?) -> Bool {
        if case .user(let name) = timeline { account(named: name, for: reader) != nil } else { false }
    }

    func renderer(of text: String) -> TextHTML { TextHTML(people: people(mentionedIn: text)) }

    /// A text with its links as HTML. Posts already know the people whom they mention: see `PostView`.
    package func withLinks(_ text: String) -> HTML { renderer(of: text).html(ofPlain: text) }
}

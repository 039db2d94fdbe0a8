import RichText
import HTTPServer
import HTTPMessages
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace

/// Suggests names of people, topics and emoji while the user types one: `/names?begin=@al`. The page's script shows
/// them below the text.
struct NameSuggestionRoutes: PageArea {
    private static let shownNames = 5
    /// The most custom emoji in the picker. People find the others by typing.
    private static let shownCustomEmoji = 200

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/names") { context in
            let begin = try context.query(allowing: "begin")["begin"] ?? ""
            let reader = try await viewers.viewer(context).user?.reader
            guard begin.count <= PostRules.topicLength.upperBound + 1 else { return .json(.array([])) }
            switch begin.first {
            case "@": return .json(.array(people(begin, reader).map(Self.json)))
            case "#": return .json(.array(topics(String(begin.dropFirst()), reader)))
            case ":": return .json(.array(emoji(begin.dropFirst().lowercased())))
            default: throw APIError.malformed("'begin' is the beginning of an @name, a #topic or an :emoji")
            }
        }
    }

    /// People whom the reader follows come first.
    private func people(_ begin: String, _ reader: Reader?) -> [Account] {
        let friends =
            reader == nil
            ? [] : timelines.accounts(like: begin, isFollowed: true, limit: Self.shownNames, for: reader)
        let known = Set(friends.map(\.name) + [reader?.name].compactMap { $0 })
        // This result may contain the known people, too, so ask for that many more.
        let others = timelines.accounts(like: begin, limit: Self.shownNames + known.count, for: reader)
        return Array((friends + others.filter { !known.contains($0.name) }).prefix(Self.shownNames))
    }

    private func topics(_ begin: String, _ reader: Reader?) -> [JSON] {
        guard !begin.isEmpty else { return [] }
        return timelines.topics(like: begin, limit: Self.shownNames, for: reader, now: clock.now)
            // A hashtag can contain no other characters.
            .filter { $0.name.allSatisfy { $0.isLetter || $0.isNumber || $0 == "_" } }
            .map { .object([.init("name", .string("#\($0.name)"))]) }
    }

    /// The site's own emoji come first. An empty text asks for the content of the picker.
    private func emoji(_ begin: String) -> [JSON] {
        let custom = pictures.emoji.filter { begin.isEmpty || $0.code.lowercased().contains(begin) }
            .prefix(begin.isEmpty ? Self.shownCustomEmoji : Self.shownNames - 1)
        let standardEmoji =
            begin.isEmpty
            ? UnicodeEmoji.popular[...] : UnicodeEmoji.matching(begin).prefix(Self.shownNames - custom.count)
        return custom.map { JSON.object([.init("name", .string(":\($0.code):")), .init("picture", .string($0.url))]) }
            + standardEmoji.map {
                JSON.object([.init("name", .string(":\($0.name):")), .init("emoji", .string($0.emoji))])
            }
    }

    private static func json(_ account: Account) -> JSON {
        .object([
            .init("name", .string("@\(account.handle)")), .init("text", .string(account.displayName ?? "")),
            .init("face", .string(Avatar.url(of: account))),
        ])
    }
}

import BlogText
import RichText
import TupleJSON

/// The member `tag` of a note or actor. Mentions, hashtags and emoji come from here, whatever the text says.
package struct NoteTags: Hashable, Sendable {
    package var mentions: [Mention] = []
    /// Without `#`.
    package var hashtags: [String] = []
    package var emoji: [CustomEmoji] = []

    package init() {}

    init(_ object: JSON) {
        let limit = FederationLimits.tags
        for tag in object["tag"]?.values ?? [] {
            let name = tag["name"]?.string ?? ""
            switch tag.types.first {
            case "Mention" where mentions.count < limit:
                guard let id = tag["href"]?.address, !mentions.contains(where: { $0.id == id }) else { continue }
                mentions.append(Mention(id: id, name: Self.handle(name, of: id)))
            case "Hashtag" where hashtags.count < limit:
                let word = ReadableText.filter(name).drop { $0 == "#" }.filter { !$0.isWhitespace && $0 != "/" }
                if (1...200).contains(word.utf8.count), !hashtags.contains(word) { hashtags.append(word) }
            case "Emoji" where emoji.count < limit:
                let code = name.filter { $0 != ":" }
                guard CustomEmoji.isCode(code), !emoji.contains(where: { $0.code == code }),
                    let url = RemotePerson.link(tag["icon"], type: "image/"), url.utf8.count <= 300
                else { continue }
                emoji.append(CustomEmoji(code, url: url))
            default: continue
            }
        }
    }

    static func exceedLimit(in object: JSON) -> Bool {
        let tags = object["tag"]?.values ?? []
        return ["Mention", "Hashtag", "Emoji"].contains { kind in
            tags.count { $0.types.first == kind } > FederationLimits.tags
        }
    }

    /// The id of a post that is linked as in FEP-e232.
    static func linkedPost(in object: JSON) -> String? {
        object["tag"]?.values.first { $0.types.first == "Link" && leadsToPost($0) }?["href"]?.address
    }

    static func leadsToPost(_ link: JSON) -> Bool {
        Documents.mediaTypes.contains { link["mediaType"]?.string?.hasPrefix($0) == true }
    }

    /// Instances leave out the host of their own users, and some leave out the name.
    private static func handle(_ name: String, of id: String) -> String {
        let host = RemotePerson.host(of: id)
        let candidates = [name, "\(name)@\(host)", "\(id.split(separator: "/").last ?? "")@\(host)"]
        return candidates.lazy.compactMap { Handle($0)?.description }.first ?? "?@\(host)"
    }
}

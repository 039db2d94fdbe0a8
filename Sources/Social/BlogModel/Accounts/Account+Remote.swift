import BlogText
import Federation
import RichText

/// The data of a remote actor within an `Account`.
struct RemoteData: Equatable, Sendable {
    var person: RemotePerson
    /// The paths at which our servers show the pictures; nil if there are none.
    var avatar: String?
    var header: String?
    var emoji: [CustomEmoji] = []
}

extension Account {
    /// The actor's data if the account is remote.
    package var remote: RemotePerson? { remoteData?.person }

    /// The id and the page of a remote user; nil for local users.
    package var remoteID: String? { remote?.id }
    package var remotePage: String? {
        remote.map { $0.url.hasPrefix("https://") ? $0.url : $0.id }
    }

    /// The path at which our servers show a remote user's avatar.
    package var remoteAvatar: String? { remoteData?.avatar }
    package var remoteHeader: String? { remoteData?.header }

    /// The custom emoji of a remote user's profile, with paths on this site.
    package var remoteEmoji: [CustomEmoji] { remoteData?.emoji ?? [] }

    /// The description in the profile.
    package var bio: FormattedText { FormattedText(shownProfile.note, storedSpans: remote?.noteSpans) }

    /// The fields of the profile. `verified` tells when the linked page was seen to link back.
    package var formattedFields: [(name: String, value: FormattedText, verified: WallTime?)] {
        shownProfile.fields.enumerated().map { offset, field in
            guard let remote, remote.noteSpans != nil else {
                return (field.name, FormattedText(plain: field.value), profile.verified[field.value])
            }
            let row = remote.properties[offset]
            let isVerified = row.verifiableLink != nil && remote.survey?.verified.contains(row.value) == true
            return (
                row.name, FormattedText(row.value, spans: row.spans),
                isVerified ? remote.survey.map { WallTime(milliseconds: $0.time) } : nil
            )
        }
    }

    /// Hides a remote user's avatar and header, because a rule refuses them.
    package mutating func hideRemotePictures() {
        guard var remoteData else { return }
        remoteData.avatar = nil
        remoteData.header = nil
        remoteData.emoji = []
        self.remoteData = remoteData
    }

    /// The name that people see and type. For a remote user, `name` is only the key of the account.
    package var handle: AccountName { remoteData?.person.newHandle.map { AccountName($0) } ?? name }

    /// The user name without the host.
    package var shortName: String {
        guard remote != nil, let host = handle.host else { return name.text }
        return String(handle.text.dropLast(host.count + 1))
    }

    /// - Parameters:
    ///   - here: this site.
    ///   - secret: the cluster's secret.
    package init(_ person: RemotePerson, here: SiteAddress?, _ secret: [UInt8]?) {
        self = .stranger(AccountName(person.name))
        let host = name.host ?? ""
        func text(_ text: String) -> String {
            person.noteSpans == nil ? RemoteText.withNames(text, here: here, from: host) : text
        }
        profile.displayName =
            person.emoji.isEmpty
            ? RemoteText.withoutEmojiCodes(person.displayName).clipped(to: Self.longestName) : person.displayName
        profile.note = text(person.note)
        profile.fields = person.properties.map { .init(name: $0.name, value: text($0.value)) }
        profile.isBot = person.isBot
        let subject = id
        func path(_ url: String?) -> String? {
            guard let url, let secret, url.hasPrefix("https://") else { return nil }
            return ProxiedPicture(url, of: subject).path(secret: secret)
        }
        remoteData = RemoteData(
            person: person, avatar: path(person.avatar), header: path(person.header),
            emoji: person.emoji.compactMap { emoji in path(emoji.url).map { CustomEmoji(emoji.code, url: $0) } })
    }

    /// The number of characters of a display name that are shown. Other instances allow longer ones than we do.
    private static let longestName = 60
}

/// Texts by remote users.
package enum RemoteText {
    /// Rewrites the mentions in profiles that earlier releases stored to their local form: `@ada@blog.example` is our `@ada`, and a bare `@carl` is a user of the
    /// author's instance.
    /// - Parameters:
    ///   - here: this site.
    ///   - host: the host in the author's name.
    static func withNames(_ text: String, here: SiteAddress?, from host: some StringProtocol) -> String {
        var (plain, offset) = ("", text.startIndex)
        for part in MessagePart.parts(of: text) {
            switch part {
            case .handle(let name, let there) where here?.owns(there) == true:
                plain += text[offset..<name.endIndex]
                offset = there.endIndex
            case .mention(let name):
                plain += "\(text[offset..<name.endIndex])@\(host)"
                offset = name.endIndex
            default: continue
            }
        }
        return plain + text[offset...]
    }

    /// The text without control characters, and no longer than this. A text that is cut ends with `…`.
    package static func cut(_ text: String, toBytes limit: Int) -> String {
        FormattedText(ReadableText.filter(PostRules.plain(message: text))).shortened(toBytes: limit).text
    }

    /// The name without codes such as `:cat:`, for which its own instance has pictures. A name that has nothing else
    /// keeps them.
    static func withoutEmojiCodes(_ name: String) -> String {
        guard name.contains(":") else { return name }
        let words = name.split(separator: " ").filter { word in
            let isCode =
                word.utf8.count > 3 && word.hasPrefix(":") && word.hasSuffix(":")
                && word.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_" || $0 == ":") }
            return !isCode || !word.contains(where: \.isLetter)
        }
        return words.isEmpty ? name : words.joined(separator: " ")
    }
}

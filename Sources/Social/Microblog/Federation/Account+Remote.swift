import Federation
import TupleSpace

/// The data of a remote actor within an `Account`.
struct RemoteData: Equatable, Sendable {
    var person: RemotePerson
    /// The paths at which our servers show the pictures; nil if there are none.
    var avatar: String?
    var header: String?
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

    /// Hides a remote user's avatar and header, because a rule refuses them.
    mutating func hideRemotePictures() {
        guard var remoteData else { return }
        (remoteData.avatar, remoteData.header) = (nil, nil)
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
    init(_ person: RemotePerson, here: SiteAddress?, _ secret: [UInt8]?) {
        self = .stranger(AccountName(person.name))
        let host = name.host ?? ""
        func text(_ text: String) -> String { RemoteText.withNames(text, here: here, from: host) }
        profile.displayName = String(RemoteText.withoutEmojiCodes(person.displayName).prefix(Self.longestName))
        profile.note = text(person.note)
        profile.fields = person.properties.map { .init(name: $0.name, value: text($0.value)) }
        profile.isBot = person.isBot
        let subject = id.rawValue
        func path(_ url: String?) -> String? {
            guard let url, let secret, url.hasPrefix("https://") else { return nil }
            return ProxiedPicture(url, of: subject).path(secret: secret)
        }
        remoteData = RemoteData(person: person, avatar: path(person.avatar), header: path(person.header))
    }

    /// The number of characters of a display name that are shown. Other instances allow longer ones than we do.
    private static let longestName = 60
}

extension AttachedPicture {
    /// A picture of a remote post. Our servers proxy it, so that its instance does not learn who sees it.
    /// - Parameter secret: the cluster's secret.
    func proxied(in post: TupleID, of owner: AccountName, _ secret: [UInt8]?) -> ShownPicture? {
        guard let url, let secret, owner.isRemote else { return nil }
        return ShownPicture(image: self, address: ProxiedPicture(url, of: post.rawValue).path(secret: secret))
    }
}

/// Texts by remote users.
enum RemoteText {
    /// Rewrites mentions to their local form: `@ada@blog.example` is our `@ada`, and a bare `@carl` is a user of the
    /// author's instance.
    /// - Parameters:
    ///   - here: this site.
    ///   - host: the host in the author's name.
    static func withNames(_ text: String, here: SiteAddress?, from host: some StringProtocol) -> String {
        var (plain, place) = ("", text.startIndex)
        for part in MessagePart.parts(of: text) {
            switch part {
            case .handle(let name, let there) where here?.owns(there) == true:
                plain += text[place..<name.endIndex]
                place = there.endIndex
            case .mention(let name):
                plain += "\(text[place..<name.endIndex])@\(host)"
                place = name.endIndex
            default: continue
            }
        }
        return plain + text[place...]
    }

    /// The text without control characters, and no longer than this. A text that is cut ends with `end`.
    static func cut(_ text: String, toBytes limit: Int, _ end: String = "…") -> String {
        let plain = readable(PostRules.plain(message: text))
        guard plain.utf8.count > limit else { return plain }
        var room = limit - end.utf8.count
        let kept = plain.prefix { character in
            room -= character.utf8.count
            return room >= 0
        }
        return kept + end
    }

    /// The text without control characters, and with few combining marks on each letter. Hundreds of them would cover
    /// the lines above and below.
    private static func readable(_ text: String) -> String {
        var (plain, signs) = (String.UnicodeScalarView(), 0)
        for scalar in text.unicodeScalars {
            if PostRules.isControl(scalar), scalar != "\n", scalar != "\t" { continue }
            switch scalar.properties.generalCategory {
            case .nonspacingMark, .enclosingMark: signs += 1
            // An invisible character does not end the stack.
            case .format: break
            default: signs = 0
            }
            if signs <= mostSigns { plain.append(scalar) }
        }
        return String(plain)
    }

    /// The highest stack of combining marks on one letter. Words of all languages need fewer.
    private static let mostSigns = 8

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

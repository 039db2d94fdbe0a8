import TupleSpace
import RichText
import Foundation
import TupleJSON

extension RemotePerson {
    private static let types: Set = ["Person", "Service", "Application", "Organization", "Group"]
    private static let maximumProperties = 16
    private static let maximumValueBytes = 800
    private static let maximumNoteBytes = 6_000
    private static let maximumNameBytes = 200
    private static let maximumAliases = 10
    private static let maximumAliasBytes = 300

    /// Reads a person's document: https://www.w3.org/TR/activitypub/#actor-objects
    /// - Parameters:
    ///   - name: the full name, which is not in the document.
    ///   - keyID: the id of the wanted key, if the person has several.
    ///   - fetched: milliseconds since 1970.
    /// - Returns: nil if the document does not describe an actor, or if its required parts alone exceed
    ///   `FederationLimits.personBytes`.
    init?(_ document: JSON, name: String, keyID: String? = nil, fetched: UInt64) {
        guard let id = document["id"]?.string, RemoteURL.isValid(id), !Self.types.isDisjoint(with: document.types),
            // Hosting services, such as WordPress.com, have the inboxes of all their sites on one host.
            let inbox = document["inbox"]?.id, RemoteURL.isValid(inbox)
        else { return nil }
        self.init(id: id, name: name, inbox: inbox)
        sharedInbox = (document["endpoints"]?["sharedInbox"] ?? document["sharedInbox"])?.id
            .flatMap { RemoteURL.areOfOneHost(id, $0) || RemoteURL.areOfOneHost(inbox, $0) ? $0 : nil }
        let keys = (document["publicKey"]?.values ?? []).filter { $0["owner"]?.id ?? id == id }
        if let key = keys.first(where: { $0.id == keyID }) ?? keys.first, let pem = key["publicKeyPem"]?.string {
            // An actor who claimed the id of another instance's key would be taken for the signer of that instance's
            // requests, which would then have no effect.
            self.keyID = key.id.flatMap { RemoteURL.areOfOneHost(id, $0) ? $0 : nil } ?? ""
            self.key = pem
        }
        url = Self.link(document["url"], type: "text/html") ?? id
        displayName = Self.line(document["name"]?.string ?? "", upTo: Self.maximumNameBytes)
        let tags = NoteTags(document)
        let bio = FormattedText(html: document["summary"]?.string ?? "", hashtags: tags.hashtags).shortened(
            toBytes: Self.maximumNoteBytes)
        note = bio.text
        noteSpans = bio.spans
        emoji = tags.emoji
        properties = (document["attachment"]?.values ?? []).lazy
            .filter { $0.types.contains("PropertyValue") }.prefix(Self.maximumProperties)
            .map { row in
                let value = FormattedText(html: row["value"]?.string ?? "").shortened(toBytes: Self.maximumValueBytes)
                // The name is plain text, but snac escapes it.
                let label = HTMLText.unescaped(row["name"]?.string ?? "")
                var property = Property(
                    name: Self.line(label, upTo: Self.maximumNameBytes), value: value.text)
                property.spans = value.spans
                return property
            }
        avatar = Self.link(document["icon"], type: "image/")
        header = Self.link(document["image"], type: "image/")
        avatarDescription = Self.description(of: document["icon"])
        headerDescription = Self.description(of: document["image"])
        isDiscoverable = document["discoverable"]?.isTrue ?? false
        isBot = ["Service", "Application"].contains { document.types.contains($0) }
        isGroup = document.types.contains("Group")
        isSuspended = document["suspended"]?.isTrue ?? false
        created = document["published"]?.string.flatMap(WrittenTime.milliseconds)
        isIndexable = document["indexable"]?.isTrue ?? false
        approvesFollowers = document["manuallyApprovesFollowers"]?.isTrue ?? false
        func collection(_ name: String) -> String? {
            document[name]?.id.flatMap { RemoteURL.areOfOneHost(id, $0) ? $0 : nil }
        }
        (outbox, featured) = (collection("outbox"), collection("featured"))
        (followers, following) = (collection("followers"), collection("following"))
        aliases = Array(
            (document["alsoKnownAs"]?.ids ?? []).lazy
                .filter { $0.utf8.count <= Self.maximumAliasBytes && RemoteURL.isValid($0) }.prefix(Self.maximumAliases)
        )
        successor = document["movedTo"]?.id.flatMap { RemoteURL.isValid($0) ? $0 : nil }
        self.fetched = fetched
        guard makeFit() else { return nil }
    }

    /// Drops the least important parts until the actor fits into the limit.
    private mutating func makeFit() -> Bool {
        func isTooLarge() -> Bool { Value.list(fields).encodedByteCount > FederationLimits.personBytes }
        while isTooLarge(), !emoji.isEmpty { emoji.removeLast() }
        if isTooLarge() { (avatarDescription, headerDescription) = ("", "") }
        if isTooLarge() { noteSpans = [] }
        while isTooLarge(), !properties.isEmpty { properties.removeLast() }
        if isTooLarge() { header = nil }
        if isTooLarge() { note = "" }
        if isTooLarge() { avatar = nil }
        while isTooLarge(), !aliases.isEmpty { aliases.removeLast() }
        if isTooLarge() { url = id }
        return !isTooLarge()
    }

    private static func description(of picture: JSON?) -> String {
        let text = ["summary", "name"].compactMap { picture?.values.first?[$0]?.string }.first
        return line(text ?? "", upTo: maximumValueBytes)
    }

    /// A text of one line, without control characters.
    private static func line(_ text: String, upTo bytes: Int) -> String {
        let words = text.unicodeScalars.split { scalar in
            scalar.value <= 0x20 || (0x7F...0x9F).contains(scalar.value) || scalar.properties.isWhitespace
        }
        return ReadableText.filter(words.map { String($0) }.joined(separator: " ")).shortened(to: bytes)
    }

    /// The URL in a member that may be a URL, an object with a URL, or a list of these.
    /// - Parameter type: the beginning of the media type that is preferred if there are several.
    static func link(_ member: JSON?, type: String) -> String? {
        let links = (member?.values ?? []).flatMap { link in
            // A `Link` has `href`, and an `Image` has `url`, which may again be a list of links.
            link.string != nil ? [link] : link["href"].map { _ in [link] } ?? link["url"]?.values ?? []
        }
        let preferred = links.first { $0["mediaType"]?.string?.hasPrefix(type) == true }
        let url = (preferred ?? links.first).flatMap { $0.string ?? $0["href"]?.string }
        return url.flatMap { RemoteURL.isValid($0) ? $0 : nil }
    }
}

extension String {
    /// The beginning of the text, with `…` if something is missing.
    func shortened(to bytes: Int) -> String { FormattedText(self).shortened(toBytes: bytes).text }
}

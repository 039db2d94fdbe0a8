import BlogText
import Localization
import RecordCoding
import RichText
import TupleSpace

/// The site's description by its admins, for its pages and for apps. Kept as `("site", map)` in the settings.
package struct Site: Equatable, Sendable {
    package static let nameLength = 30
    package static let descriptionLength = 200
    package static let aboutLength = 10_000
    package static let privacyLength = 20_000
    package static let contactLength = 200
    package static let ruleLimit = 20
    package static let ruleLength = 300

    package static let defaultName = "Starling"

    package var name = defaultName
    /// One sentence for visitors and search engines.
    package var description = ""
    /// A longer text, in paragraphs.
    package var about = ""
    /// The rules as the admins typed them. Use `plainRules` to cite one.
    package var rules: [String] = []
    /// Texts from earlier releases stay plain until an admin changes them.
    package var isAboutMarkdown = false
    package var areRulesMarkdown = false
    /// The contact for visitors: an e-mail address, the address of a page, or `@name`.
    package var contact = ""
    /// The maximum number of characters in a post.
    package var postLength = Site.postLengths.lowerBound
    package static let postLengths = PostRules.messageLength.upperBound...5_000

    /// This description with the length of posts that a new site for members has.
    package var withLongPosts: Site {
        var site = self
        site.postLength = Self.postLengths.upperBound
        return site
    }

    /// Whether people who are signed out can use the contact. They cannot write to an `@name`.
    package var isContactForVisitors: Bool {
        var (isReachable, hasName) = (false, false)
        for part in MessagePart.parts(of: contact) {
            switch part {
            case .mention: hasName = true
            case .link, .handle: isReachable = true
            // An e-mail address or a telephone number.
            case .text(let text): isReachable = isReachable || text.contains("@") || text.count { $0.isNumber } >= 5
            case .hashtag: continue
            }
        }
        return isReachable || !hasName && !contact.isEmpty
    }

    package var formattedRules: [FormattedText] {
        rules.map { rule in
            guard areRulesMarkdown else { return FormattedText(rule) }
            // A rule is one line, so a sign at its beginning, as in "> 18 only", starts no block.
            let text = FormattedText(markdownSource: rule)
            return text.hasBlocks ? FormattedText(plain: rule) : text
        }
    }

    /// The rules without the signs of Markdown. The addresses of links follow the words.
    package var plainRules: [String] {
        formattedRules.map { rule in
            rule.visibleText
                + rule.spans.filter { $0.kind == .link && !$0.target.isEmpty }.map { " (\($0.target))" }.joined()
        }
    }

    package init() {}

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let entries = row[.map].entries else { return nil }
        name = entries["name"]?.text ?? Self.defaultName
        description = entries["description"]?.text ?? ""
        about = entries["about"]?.text ?? ""
        contact = entries["contact"]?.text ?? ""
        isAboutMarkdown = entries["markdown about"] == .bool(true)
        areRulesMarkdown = entries["markdown rules"] == .bool(true)
        if let length = entries["post length"]?.int, Self.postLengths.contains(length) { postLength = length }
        if case .list(let list)? = entries["rules"] { rules = list.compactMap(\.text) }
    }

    /// The first field of `("privacy", Markdown)` in the settings. Older programs would drop the text from the site's own tuple.
    static let layout = RecordLayout<MapColumn>(
        "site", in: BlogSpaces.settings, limits: .servers(.full, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
    package enum PrivacyColumn: Int, CaseIterable { case text }
    package static let privacyLayout = RecordLayout<PrivacyColumn>(
        "privacy", in: BlogSpaces.settings, limits: .servers(.full, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static func privacyFields(text: Value) -> [Value] {
        privacyLayout.fields {
            switch $0 {
            case .text: text
            }
        }
    }

    package static let template = layout.template(last: .map)

    package var fields: [Value] {
        func text(_ text: String) -> Value? { text.isEmpty ? nil : .string(text) }
        return Self.layout.fields(
            map: .map([
                "name": name == Self.defaultName ? nil : text(name), "description": text(description),
                "about": text(about), "contact": text(contact),
                "markdown about": isAboutMarkdown ? .bool(true) : nil,
                "markdown rules": areRulesMarkdown ? .bool(true) : nil,
                "post length": postLength == Self.postLengths.lowerBound ? nil : .int(Int64(postLength)),
                "rules": rules.isEmpty ? nil : .list(rules.map { .string($0) }),
            ]))
    }

    /// The description without invisible characters and without empty rules.
    package func plain() -> Site {
        var site = self
        site.name = PostRules.plain(title: name)
        if site.name.isEmpty { site.name = Self.defaultName }
        site.description = PostRules.plain(title: description)
        site.about = PostRules.plain(message: about)
        site.contact = PostRules.plain(title: contact)
        site.rules = rules.map { PostRules.plain(title: $0) }.filter { !$0.isEmpty }
        return site
    }

    package func check(privacy: String) throws(BlogError) {
        func check(_ text: String, _ what: Phrase, _ limit: Int) throws(BlogError) {
            guard text.count <= limit, text.utf8.count <= limit * 20 else {
                throw BlogError(.invalid, "\(what) has at most \(limit) characters; this one has \(text.count).")
            }
        }
        try check(name, Phrase("The name of the site"), Self.nameLength)
        try check(description, Phrase("The description"), Self.descriptionLength)
        try check(about, Phrase("The text about the site"), Self.aboutLength)
        try check(privacy, Phrase("The privacy text"), Self.privacyLength)
        try check(contact, Phrase("The contact"), Self.contactLength)
        for rule in rules { try check(rule, Phrase("A rule"), Self.ruleLength) }
        guard Self.postLengths.contains(postLength) else {
            throw BlogError(
                .invalid,
                "The length of posts is a number from \(Self.postLengths.lowerBound) to \(Self.postLengths.upperBound)."
            )
        }
        guard rules.count <= Self.ruleLimit else {
            throw BlogError(.invalid, "A site has at most \(Self.ruleLimit) rules; this one has \(rules.count).")
        }
    }
}

import BlogModel
import BlogText
import Federation
import Localization

/// A change to the rule for an instance. Everything that is nil stays as it was.
package struct RuleChange: Hashable, Sendable {
    package var kind: HostRule.Kind?
    package var comment: String?
    package var publicComment: String?
    package var isObfuscated: Bool?
    package var refusesPictures: Bool?
    package var refusesReports: Bool?

    package init(_ kind: HostRule.Kind? = nil, comment: String? = nil) {
        self.kind = kind
        self.comment = comment
    }

    static let commentLength = 500
    /// Emoji can have any length. Many rules must fit into one transaction.
    private static let commentBytes = 2_000

    /// - Parameters:
    ///   - former: the present rule, if there is one.
    ///   - host: as `InstanceName` returns it.
    func applied(to former: HostRule?, for host: String) -> HostRule {
        var rule = former ?? HostRule(.accept, host)
        // A rule from a shared blocklist becomes the site's own when somebody changes it.
        rule.host = host
        rule.isListed = false
        rule.kind = kind ?? rule.kind
        rule.comment = comment ?? rule.comment
        rule.publicComment = publicComment ?? rule.publicComment
        rule.isObfuscated = isObfuscated ?? rule.isObfuscated
        rule.refusesPictures = refusesPictures ?? rule.refusesPictures
        rule.refusesReports = refusesReports ?? rule.refusesReports
        return rule
    }

    /// The comment in one line. One from a list may be cut.
    static func plain(comment: String, isCut: Bool) throws(BlogError) -> String {
        let line = comment.split { $0.isWhitespace || $0.unicodeScalars.contains(where: PostRules.isControl) }
        let plain = PostRules.plain(title: line.joined(separator: " "))
        if plain.count <= commentLength, plain.utf8.count <= commentBytes { return plain }
        guard isCut else {
            throw BlogError(
                .invalid, "A comment has at most \(commentLength) characters; this one has \(plain.count).")
        }
        return RemoteText.cut(String(plain.prefix(commentLength)), toBytes: commentBytes)
    }
}

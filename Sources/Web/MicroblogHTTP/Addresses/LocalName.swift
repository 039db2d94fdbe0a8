import HTTPServer
import Microblog

extension RequestOrigin {
    /// Shortens `@bob@here` to `@bob`, so that bob is notified. People write the long form if they are used to other
    /// instances.
    package func withLocalNames(_ message: String, isMarkdown: Bool) -> String {
        var details = PostDetails()
        details.isMarkdown = isMarkdown
        return details.replacingMentions(in: message) { part in
            guard case .handle = part, let name = part.accountName.flatMap({ localName($0.text) }) else { return nil }
            // `@bob.Lee` would mention bob.
            return PostRules.problem(user: name.text) == nil ? name.text : nil
        }
    }

    /// The name in `bob`, `@bob`, `bob@here` or `acct:bob@here`; nil for a remote user. Phones add a space after each
    /// word, so spaces are trimmed.
    package func localName(_ text: String) -> AccountName? {
        let (text, scheme) = (text.trimmed, "acct:")
        let name = text.dropFirst(text.lowercased().hasPrefix(scheme) ? scheme.count : 0).drop { $0 == "@" }
        let parts = name.split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2 else { return parts.first.map { AccountName($0) } }
        let (offset, here) = (Handle.host(written: parts[1]) ?? parts[1].lowercased(), host.lowercased())
        // People may leave out the port, or use the name by which their browser calls this server.
        let isHere =
            [here, String(here.prefix { $0 != ":" }), called?.lowercased(), accountDomain()].contains(offset)
            || isOurs(offset)
        return isHere ? AccountName(parts[0]) : nil
    }
}

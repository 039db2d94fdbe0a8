import RichText
import WebBasics

/// Verified links: a page proves that it belongs to a profile by a link to it with `rel="me"`.
extension RemotePerson {
    /// Whether a page has such a link to one of these addresses.
    package static func page(_ html: [UInt8], linksBackTo addresses: [String]) -> Bool {
        let addresses = addresses.filter { !$0.isEmpty }.map { $0.lowercased() }
        var tokens = HTMLTokenizer(html)
        while let token = tokens.next() {
            guard case .tag(let tag) = token, tag.name == "a" || tag.name == "link",
                tag.text(of: "rel")?.lowercased().split(separator: " ").contains("me") == true
            else { continue }
            if let address = tag.text(of: "href"), addresses.contains(address.lowercased()) { return true }
        }
        return false
    }
}

extension RemotePerson.Property {
    /// The value, if it is one link that shows its own address. Otherwise, the mark could stand beside the name of another site.
    package var verifiableLink: String? {
        spans == [.init(.link, 0..<value.utf8.count)] && RemoteURL.isValid(value) ? value : nil
    }
}

import RichText
import WebBasics

extension Documents {
    /// The address of the document that a page names in its head: `<link rel="alternate"
    /// type="application/activity+json" href="…">`. Some instances return a page even if they are asked for a document.
    /// - Parameters:
    ///   - page: the beginning of the page. Only `FederationLimits.pageBytes` of it are read.
    ///   - url: the page's address, after redirects.
    /// - Returns: nil if the page names none.
    package static func address(inPage page: some Collection<UInt8>, at url: String) -> String? {
        var tags = HTMLTokenizer(Array(page.prefix(FederationLimits.pageBytes)))
        while let part = tags.next() {
            guard case .tag(let tag) = part else { continue }
            // Text that people wrote begins here.
            if tag.name == "body" { return nil }
            guard tag.name == "link", let type = tag.text(of: "type"), isWanted(accept: type),
                tag.text(of: "rel")?.lowercased().split(separator: " ").contains("alternate") == true,
                let address = tag.text(of: "href").flatMap({ address(of: $0, at: url) })
            else { continue }
            return address
        }
        return nil
    }

    private static func address(of reference: String, at url: String) -> String? {
        let address =
            if reference.hasPrefix("//") { "https:\(reference)" } else if reference.hasPrefix("/") {
                "https://\(RemotePerson.host(of: url))\(reference)"
            } else { reference }
        return RemoteURL.isValid(address) ? address : nil
    }
}

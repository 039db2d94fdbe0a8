import BlogText
import Foundation

/// The host and path of a link, in the form in which refused links are compared.
struct SpamLink: CustomStringConvertible {
    private let host: String
    private let path: [Substring]

    /// - Parameter text: an address, with or without its scheme.
    init?(_ text: some StringProtocol) {
        var rest = String(text).trimmed.lowercased()[...]
        let scheme = rest.prefix { $0 != "/" }
        if scheme.hasSuffix(":") {
            rest = rest[scheme.endIndex...].drop { $0 == "/" }
        } else if scheme.contains("@") {
            // A handle or an e-mail address is not a link.
            return nil
        }
        let parts = rest.prefix { $0 != "?" && $0 != "#" }.split { $0 == "/" || $0 == "\\" }
        // A word without a valid host is ordinary text, so the error does not matter.
        guard let name = parts.first?.split(separator: "@").last,
            let host = try? InstanceName.read(name.removingPercentEncoding ?? String(name))
        else { return nil }
        self.host = host.hasPrefix("www.") && host.dropFirst(4).contains(".") ? String(host.dropFirst(4)) : host
        path = parts.dropFirst().map { ($0.removingPercentEncoding?.lowercased())?[...] ?? $0 }
    }

    var description: String { ([host[...]] + path).joined(separator: "/") }

    /// The refused link that has this host or a domain above it, and a beginning of this path.
    /// - Parameter hosts: the hosts of the refused links.
    func match(in refused: Set<String>, at hosts: Set<Substring>) -> String? {
        var domain = host[...]
        while !domain.isEmpty {
            defer { domain = domain.drop { $0 != "." }.dropFirst() }
            guard hosts.contains(domain) else { continue }
            var link = String(domain)
            for part in path where !refused.contains(link) && link.utf8.count <= BlogLimits.refusedWordBytes {
                link += "/\(part)"
            }
            if refused.contains(link) { return link }
        }
        return nil
    }

    /// The addresses in a text, also those that are written without a scheme.
    static func all(in text: String) -> [SpamLink] {
        let (dot, ends) = (UInt8(ascii: "."), Array("\"'()<>[],;!*".utf8))
        return text.utf8.split { $0 <= 0x20 || $0 >= 0x80 || ends.contains($0) }.compactMap { word in
            guard word.dropLast().contains(dot) else { return nil }
            return SpamLink(Substring(word.last == dot ? word.dropLast() : word))
        }
    }
}

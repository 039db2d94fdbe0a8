import Foundation

/// Reads the name of an instance, or of a person there, as people type, paste and share it.
package enum InstanceName {
    package enum Problem: Error {
        /// Letters were replaced, as in `ex***le.com`.
        case hidden
        case missing
    }

    /// - Returns: the name in lower case, such as `b.example` or `bea@b.example`. Names with other letters are encoded,
    ///   as other instances write them.
    package static func read(_ text: some StringProtocol) throws(Problem) -> String {
        // Most names in long lists are written like this.
        let name = String(text)
        if isHost(name) { return name }
        var rest = name.trimmed.lowercased()[...]
        if let scheme = rest.firstRange(of: "://") { rest = rest[scheme.upperBound...] }
        rest = String(rest.drop { $0 == "@" }.prefix { !"/?#".contains($0) }).trimmed[...]
        let parts = rest.split(separator: "@", omittingEmptySubsequences: false)
        guard let last = parts.last, parts.count <= 2 else { throw .missing }
        // A rule for a domain holds for its subdomains anyway.
        let domain = (last.hasPrefix("*.") ? last.dropFirst(2) : last).drop { $0 == "." }.prefix { $0 != ":" }
        if domain.contains(where: isMask) { throw .hidden }
        let host = encoded(domain.hasSuffix(".") ? domain.dropLast() : domain)
        guard isHost(host) else { throw .missing }
        guard parts.count == 2 else { return host }
        let isName = !parts[0].isEmpty && parts[0].utf8.allSatisfy { isLetter($0) || "_.-".utf8.contains($0) }
        guard isName, parts[0].utf8.count <= 128 else { throw .missing }
        return "\(parts[0])@\(host)"
    }

    private static func isMask(_ character: Character) -> Bool { "*•●█▇■▒░…".contains(character) }

    private static func encoded(_ domain: Substring) -> String {
        guard !domain.utf8.allSatisfy({ $0 < 0x80 }) else { return String(domain) }
        guard domain.allSatisfy({ $0.isLetter || $0.isNumber || $0 == "-" || $0 == "." }) else { return "" }
        var components = URLComponents()
        components.scheme = "https"
        components.host = String(domain)
        return components.encodedHost?.lowercased() ?? ""
    }

    private static func isHost(_ host: String) -> Bool {
        let labels = host.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        let isWritten = labels.allSatisfy { label in
            !label.isEmpty && label.count <= 63 && label.allSatisfy { isLetter($0) || $0 == UInt8(ascii: "-") }
        }
        // The last label of an address such as 127.0.0.1 begins with a digit, and that of a name never does.
        return labels.count > 1 && isWritten && host.utf8.count <= 253
            && labels.last?.first.map { $0 > UInt8(ascii: "9") } == true
    }

    private static func isLetter(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte) || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
    }
}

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
        if Handle.isHost(name), name.utf8.contains(UInt8(ascii: ".")) { return name }
        var rest = name.trimmed.lowercased()[...]
        if let scheme = rest.firstRange(of: "://") { rest = rest[scheme.upperBound...] }
        rest = String(rest.drop { $0 == "@" }.prefix { !"/?#".contains($0) }).trimmed[...]
        let parts = rest.split(separator: "@", omittingEmptySubsequences: false)
        guard let last = parts.last, parts.count <= 2 else { throw .missing }
        // A rule for a domain holds for its subdomains anyway.
        let domain = (last.hasPrefix("*.") ? last.dropFirst(2) : last).drop { $0 == "." }.prefix { $0 != ":" }
        if domain.contains(where: isMask) { throw .hidden }
        guard let host = Handle.host(written: domain) else { throw .missing }
        guard parts.count == 2 else { return host }
        let isName = !parts[0].isEmpty && parts[0].utf8.allSatisfy(\.isOfRemoteName)
        guard isName, parts[0].utf8.count <= Handle.userBytes else { throw .missing }
        return "\(parts[0])@\(host)"
    }

    private static func isMask(_ character: Character) -> Bool { "*•●█▇■▒░…".contains(character) }
}

import Base64Coding
import BlogModel
import Localization
import Sodium
import TupleJSON

/// An application that acts for people. Its id contains everything that it registered, signed with the cluster's secret. So nothing is stored,
/// however many applications register.
package struct ClientApplication: Equatable, Sendable {
    package var name: String
    /// The addresses to which codes may be sent: see `accepts`.
    package var redirects: [String]
    package var scopes: Scopes
    package var website: String

    /// Stands for a redirect address: the person sees the code and copies it into the application.
    package static let outOfBand = "urn:ietf:wg:oauth:2.0:oob"

    /// - Throws: `invalid` if the id would become too long, or a redirect address cannot belong to an application.
    package func check() throws(BlogError) {
        guard (1...200).contains(name.count), name.utf8.count <= 800, website.utf8.count <= 300 else {
            throw BlogError(.invalid, "An app’s name has 1 to 200 characters.")
        }
        guard (1...5).contains(redirects.count), redirects.allSatisfy(Self.isRedirect) else {
            throw BlogError(
                .invalid, "An app needs 1 to 5 complete redirect addresses, such as https://app.example/callback.")
        }
    }

    private static func isRedirect(_ text: String) -> Bool {
        if text == outOfBand { return true }
        guard text.utf8.count <= 500, text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7f }), !text.contains("#"),
            let colon = text.firstRange(of: ":")
        else { return false }
        let scheme = text[..<colon.lowerBound].lowercased()
        guard !scheme.isEmpty, scheme.allSatisfy({ $0.isLetter || $0.isNumber || "+.-".contains($0) }) else {
            return false
        }
        // These schemes could run code in the page.
        return !["javascript", "data", "vbscript", "file", "blob", "about"].contains(scheme)
    }

    /// Whether the application registered this address. As in Mastodon, an address that was registered without a query may get one. An application on
    /// the user's own machine may use any port, because it cannot know in advance which one is free (RFC 8252, 7.3).
    package func accepts(redirect: String) -> Bool {
        if redirects.contains(redirect) { return true }
        guard Self.isRedirect(redirect) else { return false }
        let asked = Self.withoutLoopbackPort(redirect)
        return redirects.contains { registered in
            let registered = Self.withoutLoopbackPort(registered)
            return registered == (registered.contains("?") ? asked : String(asked.prefix { $0 != "?" }))
        }
    }

    /// Other addresses stay as they are. So do those that only begin like the machine's own, such as `http://127.0.0.1:80@other.example`.
    private static func withoutLoopbackPort(_ address: String) -> String {
        for host in ["http://127.0.0.1", "http://[::1]"] where address.hasPrefix(host + ":") {
            let rest = address.dropFirst(host.count + 1)
            let path = rest.drop { ("0"..."9").contains($0) }
            if path.count < rest.count, path.isEmpty || path.first == "/" || path.first == "?" { return host + path }
        }
        return address
    }

    // MARK: - Id and secret

    private var fields: [String] { [name, redirects.joined(separator: "\n"), scopes.text, website] }

    package func id(_ key: [UInt8]) -> String {
        let text = Base64URL.encode(JSON.array(fields.map { .string($0) }).bytes)
        return "\(text).\(Self.sign("id:" + text, key))"
    }

    /// Returns nil if the cluster did not issue this id.
    package init?(id: String, _ key: [UInt8]) {
        let halves = id.split(separator: ".")
        // Anybody can send any id, so a malformed one is no fault of the server.
        guard id.utf8.count <= 8_000, halves.count == 2,
            ConstantTime.areEqual(halves[1].utf8, Self.sign("id:" + halves[0], key).utf8),
            let bytes = Base64URL.decode(String(halves[0])), case .array(let items)? = try? JSONParser.parse(bytes)
        else { return nil }
        let fields = items.compactMap { if case .string(let text) = $0 { text } else { nil } }
        guard fields.count == 4 else { return nil }
        self.init(
            name: fields[0], redirects: fields[1].split(separator: "\n").map(String.init), scopes: Scopes(fields[2]),
            website: fields[3])
    }

    package init(name: String, redirects: [String], scopes: Scopes, website: String) {
        self.name = name
        self.redirects = redirects
        self.scopes = scopes
        self.website = website
    }

    package static func secret(ofID id: String, _ key: [UInt8]) -> String { sign("secret:" + id, key) }

    /// The prefix of tokens by which an application acts for itself, and for no user.
    package static let ownTokenPrefix = "application_"

    package static func sign(_ text: String, _ key: [UInt8]) -> String {
        Base64URL.encode(SHA256.authenticationCode(of: Array(text.utf8), key: key))
    }
}

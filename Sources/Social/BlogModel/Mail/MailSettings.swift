import BlogText
import Localization
import RecordCoding
import SMTP
import Sodium
import TupleSpace

/// The site's mail server and sender. Kept as `("mail", map)` in the credentials, which `/v1` never serves.
package struct MailSettings: Equatable, Sendable {
    static let layout = RecordLayout<MapColumn>(
        "mail", in: BlogSpaces.credentials, limits: .servers(.large, .one), onAccountDeletion: .unaffected,
        afterRestore: .replacedFromLatestState)
    package enum MarkerColumn: Int, CaseIterable { case isOn }
    package static let markerLayout = RecordLayout<MarkerColumn>(
        "mail", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .replacedFromLatestState)

    package var server = SMTPServer()
    package var sender = ""

    package static let template = layout.template(last: .map)
    /// This tuple in the settings tells the index that mail is on.
    package static let marker = markerLayout.fields {
        switch $0 {
        case .isOn: .bool(true)
        }
    }

    package init() {}

    package init(_ fields: [Value], _ seal: MailSeal) {
        let entries = Self.layout.row(fields)?[.map].entries ?? []
        sender = Self.sender(in: fields)
        server.host = entries["host"]?.text ?? ""
        server.port = entries["port"]?.int ?? server.port
        server.security = entries["security"]?.text.flatMap(SMTPServer.Security.init) ?? .startTLS
        server.user = entries["user"]?.text ?? ""
        server.password = seal.open(entries["password"]) ?? ""
        server.authority = entries["authority"]?.text ?? ""
    }

    package static func sender(in fields: [Value]) -> String {
        layout.row(fields)?[.map].entries?["sender"]?.text ?? ""
    }

    package func fields(_ seal: MailSeal) -> [Value] {
        let entries: KeyValuePairs<String, Value?> = [
            "sender": .string(sender), "host": .string(server.host), "port": .int(Int64(server.port)),
            "security": .string(server.security.rawValue), "user": .string(server.user),
            "password": seal.close(server.password), "authority": .string(server.authority),
        ]
        return Self.layout.fields(map: .map(entries))
    }

    /// Takes the former password if none was entered, but only for the same server. Otherwise an admin could have it sent to another one.
    package mutating func keepPassword(of former: MailSettings?) {
        guard server.password.isEmpty, let former else { return }
        var kept = server
        kept.password = former.server.password
        if kept == former.server { server = kept }
    }

    package func check() throws(BlogError) {
        guard server.urlHost != nil, (1...65_535).contains(server.port) else {
            throw BlogError(
                .invalid, "The mail server needs a name such as smtp.example.org, and a port from 1 to 65535.")
        }
        _ = try MailAddress(entered: sender)
        guard server.user.isEmpty || server.security != .unencrypted else {
            throw BlogError(.invalid, "A password is never sent without encryption. Choose STARTTLS or TLS.")
        }
        let limit = BlogLimits.mailLoginBytes
        guard server.user.isEmpty == server.password.isEmpty,
            [server.user, server.password].allSatisfy({ $0.utf8.count <= limit && $0.utf8.allSatisfy { $0 >= 32 } })
        else {
            throw BlogError(
                .invalid,
                "Enter both the user name and the password for this mail server, or neither. Each is one line of at most \(limit) bytes."
            )
        }
        let text = server.authority
        let isCertificate = text.contains("-----BEGIN CERTIFICATE-----") && !text.contains("PRIVATE KEY")
        guard text.isEmpty || isCertificate, text.utf8.count <= BlogLimits.mailAuthorityBytes else {
            throw BlogError(
                .invalid,
                "The authority must be a certificate in PEM format, without a key, of at most \(BlogLimits.mailAuthorityBytes) bytes."
            )
        }
    }
}

/// Encrypts the mail server's password and the texts of mails, so that tools which print tuples do not show them.
package struct MailSeal {
    /// One for each version of the secret, the newest first.
    private let keys: [[UInt8]]

    package init(secrets: [[UInt8]]) {
        keys = secrets.map {
            SHA256.authenticationCode(of: Array("starling mail 1".utf8), key: $0)
        }
    }

    package func close(_ text: String) -> Value { .bytes(SecretBox.seal(Array(text.utf8), key: keys[0])) }

    package func open(_ value: Value?) -> String? {
        guard let sealed = value?.bytes else { return nil }
        return keys.lazy.compactMap { SecretBox.open(sealed, key: $0) }.first.map {
            String(decoding: $0, as: UTF8.self)
        }
    }
}

extension MailAddress {
    package init(entered text: String) throws(BlogError) {
        guard let address = MailAddress(text.trimmed) else {
            throw BlogError(
                .invalid,
                "Enter one e-mail address such as ann@example.org, without a name, spaces or accents, and with at most \(MailAddress.maximumLength) characters."
            )
        }
        self = address
    }
}

import Base64Coding
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace
import WebBasics

/// A form that `passkeys.js` shows if the browser can use passkeys. It sends the hidden fields of its page, too.
struct PasskeyForm: Encodable, Sendable {
    var action: String
    var button: String
    /// WebAuthn's options in JSON, without the challenge. Bytes are in URL-safe Base64.
    var options: String
    /// The suggested name of a new passkey; nil for a sign-in.
    var suggestedLabel: String?
    /// Whether the page explains why a browser cannot use the form.
    var explainsAbsence = true
    let labelLength = BlogLimits.passkeyLabelLength
    let script = Asset.passkeyScript.url
}

extension RelyingParty {
    init(_ context: RequestContext) {
        let authority = context.origin.host.lowercased()
        // A proxy may add TLS without telling the server.
        self.init(
            host: String(authority.prefix { $0 != ":" }),
            origins: [context.origin.baseURL.lowercased(), "https://\(authority)"])
    }

    /// Browsers make no passkeys for IP addresses.
    var allowsPasskeys: Bool { !host.hasPrefix("[") && IPAddress(host) == nil }

    /// - Parameter passkeys: those of the user who has entered the password; empty for a sign-in without one.
    func requestOptions(allowing passkeys: [Passkey] = []) -> String {
        let options: JSON = [
            "rpId": .string(host), "allowCredentials": Self.descriptors(passkeys),
            "userVerification": .string(passkeys.isEmpty ? "required" : "discouraged"),
        ]
        return options.text
    }

    func creationOptions(for account: Account, site: String, excluding passkeys: [Passkey]) -> String {
        let name = JSON.string(account.name.text)
        let options: JSON = [
            "rp": ["id": .string(host), "name": .string(site)],
            "user": [
                "id": .string(Base64URL.encode(account.id.description.utf8)), "name": name, "displayName": name,
            ],
            "pubKeyCredParams": .array(Passkey.algorithms.map { ["type": "public-key", "alg": .int($0)] }),
            "excludeCredentials": Self.descriptors(passkeys),
            // A security key without storage or PIN still works as a second step.
            "authenticatorSelection": ["residentKey": "preferred", "userVerification": "preferred"],
        ]
        return options.text
    }

    private static func descriptors(_ passkeys: [Passkey]) -> JSON {
        .array(passkeys.map { ["type": "public-key", "id": .string($0.id)] })
    }
}

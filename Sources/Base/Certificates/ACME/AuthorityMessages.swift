/// The JSON objects of ACME (RFC 8555, section 7.1), without the members that are not needed here.
enum AuthorityMessages {
    struct Directory: Decodable {
        var newNonce: String
        var newAccount: String
        var newOrder: String
    }

    struct Account: Encodable {
        var contact: [String]?
        var termsOfServiceAgreed = true
    }

    struct Identifier: Codable {
        var type = "dns"
        var value: String
    }

    struct NewOrder: Encodable {
        var identifiers: [Identifier]
    }

    struct Order: Decodable {
        var status: String
        var authorizations: [String]
        var finalize: String
        var certificate: String?
        var error: Refusal?
    }

    struct Authorization: Decodable {
        var status: String
        var identifier: Identifier
        var challenges: [Challenge]
    }

    struct Challenge: Decodable {
        var type: String
        var url: String
        var token: String?
        var error: Refusal?
    }

    /// A problem document (RFC 7807).
    struct Refusal: Decodable {
        /// A part of the problem that concerns one name.
        struct Part: Decodable {
            var identifier: Identifier?
        }

        var type: String?
        var detail: String?
        var subproblems: [Part]?

        /// The errors of RFC 8555, section 6.7, that an order without some names may not have.
        private static let ofNames: Set = [
            "rejectedIdentifier", "unsupportedIdentifier", "malformed", "caa", "dns", "compound",
        ]

        var isOfNames: Bool {
            type.flatMap { $0.split(separator: ":").last }.map { Self.ofNames.contains(String($0)) } ?? false
        }
        var names: [String] { (subproblems ?? []).compactMap { $0.identifier?.value.lowercased() } }
        var words: String { detail ?? type ?? "without a reason" }
    }

    struct Empty: Encodable {}

    struct SigningRequest: Encodable {
        var csr: String
    }
}

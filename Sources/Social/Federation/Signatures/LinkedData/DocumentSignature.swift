import Foundation
import TupleJSON

/// `RsaSignature2017`, the signature inside an activity. Mastodon needs it to accept an activity from a relay, and to forward one.
struct DocumentSignature {
    /// The id of the key.
    var creator: String
    /// A time as in documents.
    var created: String

    /// The text that the key signs: the hash of these options, and that of the document.
    func signedText(of document: JSON) -> String {
        let terms = "http://purl.org/dc/terms"
        let options = """
            _:c14n0 <\(terms)/created> "\(created)"^^<\(LinkedDataTerm.schema)dateTime> .
            _:c14n0 <\(terms)/creator> <\(creator)> .

            """
        return CanonicalGraph.hash(options) + CanonicalGraph.hash(CanonicalGraph(DocumentGraph(document)).nQuads)
    }

    func added(to document: JSON, with key: SigningKey) -> JSON {
        let document = Self.withoutTabs(document)
        let value = Data(key.signature(of: signedText(of: document))).base64EncodedString()
        let signature: JSON = [
            "type": "RsaSignature2017", "creator": .string(creator), "created": .string(created),
            "signatureValue": .string(value),
        ]
        return document.adding(["signature": signature])
    }

    /// Mastodon and Misskey disagree about the canonical form of a tab.
    private static func withoutTabs(_ json: JSON, isHTML: Bool = false) -> JSON {
        switch json {
        case .string(let text) where text.utf8.contains(9):
            .string(text.replacing("\t", with: isHTML ? "&#9;" : " "))
        case .array(let elements): .array(elements.map { withoutTabs($0) })
        case .object(let members):
            .object(
                members.map { .init($0.name, withoutTabs($0.value, isHTML: isHTML || $0.name.hasPrefix("content"))) })
        default: json
        }
    }
}

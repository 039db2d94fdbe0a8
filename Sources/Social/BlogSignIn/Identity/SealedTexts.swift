import Sodium
import TupleJSON

/// Encrypts a list of texts.
enum SealedTexts {
    static func seal(_ texts: [String], key: [UInt8]) -> [UInt8] {
        SecretBox.seal(JSON.array(texts.map { .string($0) }).bytes, key: key)
    }

    /// Nil if the bytes were not sealed with this key.
    static func open(_ sealed: [UInt8], key: [UInt8]) -> [String]? {
        guard let bytes = SecretBox.open(sealed, key: key), case .array(let items)? = try? JSONParser.parse(bytes)
        else { return nil }
        return items.compactMap { if case .string(let text) = $0 { text } else { nil } }
    }
}

import Foundation

/// Writes keys and certificates as text (RFC 7468).
public enum PEMText {
    /// A block with lines of 64 characters, and without a final line end.
    public static func block(_ label: String, _ der: [UInt8]) -> String {
        let lines = Data(der).base64EncodedString(options: [.lineLength64Characters, .endLineWithLineFeed])
        return "-----BEGIN \(label)-----\n\(lines.trimmingCharacters(in: .newlines))\n-----END \(label)-----"
    }
}

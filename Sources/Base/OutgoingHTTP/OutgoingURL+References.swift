import Foundation
import WebBasics

/// Addresses as people and pages write them: with letters of all scripts, and relative to the page.
extension OutgoingURL {
    /// Reads an address such as `https://bücher.example/東京#x`. The fragment is left out.
    public init?(written text: some StringProtocol) {
        guard let url = Self.url(String(text), on: nil) else { return nil }
        self = url
    }

    /// The address to which a reference on this page leads, such as `../b` or `//other.example/ä`.
    public func address(of reference: some StringProtocol) -> OutgoingURL? { Self.url(String(reference), on: self) }

    private static func url(_ text: String, on page: OutgoingURL?) -> OutgoingURL? {
        guard text.utf8.count <= byteLimit else { return nil }
        let reference = text.trimmingCharacters(in: .whitespacesAndNewlines).prefix { $0 != "#" }
        let path = reference[endOfHost(in: reference)...]
        // `URL` encodes the host. It would encode a path with any letters twice, if a part of it is encoded already.
        let encoded = PercentCoding.encode(String(path), keeping: isInTarget)
        let base = page.flatMap { URL(string: $0.description) }
        return URL(string: reference[..<path.startIndex] + encoded, relativeTo: base).flatMap {
            OutgoingURL($0.absoluteString)
        }
    }

    /// The place behind the host, or the beginning if the reference names none.
    private static func endOfHost(in reference: Substring) -> Substring.Index {
        guard let slashes = reference.firstRange(of: "//"),
            [nil, ":"].contains(reference[..<slashes.lowerBound].last)
        else { return reference.startIndex }
        return reference[slashes.upperBound...].firstIndex { $0 == "/" || $0 == "?" } ?? reference.endIndex
    }
}

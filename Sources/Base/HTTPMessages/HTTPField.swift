/// One header of a request or response.
package struct HTTPField: Hashable, Sendable {
    package let name: Name
    /// The value has no control characters but tabs, so no text in it can become another header.
    package let value: String

    /// Replaces control characters with spaces, and removes the spaces and tabs at both ends.
    package init(name: Name, value: String) {
        self.name = name
        self.value = Self.isClean(value) ? value : Self.cleaned(value)
    }

    private static func isControl(_ byte: UInt8) -> Bool { byte < 0x20 && byte != 0x09 || byte == 0x7f }
    private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 0x09 }

    private static func isClean(_ value: String) -> Bool {
        var value = value
        return value.withUTF8 { bytes in
            guard let first = bytes.first, let last = bytes.last else { return true }
            return !isBlank(first) && !isBlank(last) && !bytes.contains(where: isControl)
        }
    }

    private static func cleaned(_ value: String) -> String {
        var bytes = value.utf8.map { isControl($0) ? 0x20 : $0 }.drop(while: isBlank)
        while bytes.last.map(isBlank) == true { bytes.removeLast() }
        return String(decoding: bytes, as: UTF8.self)
    }
}

extension HTTPField {
    /// The name of a header. Names that differ only in case are equal.
    package struct Name: Hashable, Sendable, CustomStringConvertible {
        /// The name as it was spelled.
        package let rawName: String
        /// A hash of the name in lower case. Each request compares hundreds of names, and nearly all of them differ.
        private let digest: UInt64

        /// Nil unless the text is a token (RFC 9110, 5.6.2).
        package init?(_ text: String) {
            var digest: UInt64 = 0
            for byte in text.utf8 {
                guard Self.isTokenByte(byte) else { return nil }
                digest = digest &* 131 &+ UInt64(Self.lowered(byte))
            }
            guard !text.isEmpty else { return nil }
            (rawName, self.digest) = (text, digest)
        }

        package var description: String { rawName }

        package static func == (left: Name, right: Name) -> Bool {
            left.digest == right.digest
                && (left.rawName == right.rawName
                    || left.rawName.utf8.elementsEqual(right.rawName.utf8) { lowered($0) == lowered($1) })
        }

        package func hash(into hasher: inout Hasher) { hasher.combine(digest) }

        private static func lowered(_ byte: UInt8) -> UInt8 { byte &- UInt8(ascii: "A") < 26 ? byte | 0x20 : byte }

        private static func isTokenByte(_ byte: UInt8) -> Bool {
            lowered(byte) &- UInt8(ascii: "a") < 26 || byte &- UInt8(ascii: "0") < 10
                || "-!#$%&'*+.^_`|~".utf8.contains(byte)
        }
    }
}

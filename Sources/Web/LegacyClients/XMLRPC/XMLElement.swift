import Foundation

/// An element of an XML document of limited size, as far as XML-RPC needs it. Attributes, comments and processing instructions are left out.
struct XMLElement: Equatable {
    var name: String
    /// All characters directly in the element, in order.
    var text = ""
    var children: [XMLElement] = []
}

/// The reason why a document is refused, as a sentence.
struct MalformedXML: Error, Equatable, CustomStringConvertible {
    var description: String
}

extension XMLElement {
    /// The maximum depth of elements. The deepest value needs this depth, and any other call needs less.
    static let depth = 200
    /// The maximum number of elements in a document.
    static let count = 200_000

    /// Parses a document in UTF-8, and returns its root.
    ///
    /// Document types and other encodings are refused before the parser sees them. Otherwise, a document could define entities that make the parser
    /// read files, or repeat text without limit. So the result is not larger than the document, whose size the caller must limit.
    static func parse(_ document: [UInt8]) throws(MalformedXML) -> XMLElement {
        try checkBeforeParsing(document)
        return try XMLTreeReader.read(document)
    }

    private static func checkBeforeParsing(_ document: [UInt8]) throws(MalformedXML) {
        guard String(validating: document, as: UTF8.self) != nil, !document.contains(0) else {
            throw MalformedXML(description: "the document is not UTF-8")
        }
        if let encoding = declaredEncoding(document), encoding.lowercased() != "utf-8" {
            throw MalformedXML(description: "the encoding is \(encoding); only UTF-8 is read")
        }
        guard !hasDeclaration(document) else { throw MalformedXML(description: "a document type is not allowed") }
    }

    /// Whether the document contains `<!D` or `<!E`, which begin a document type, or an entity or element in one.
    private static func hasDeclaration(_ document: [UInt8]) -> Bool {
        document.withUnsafeBufferPointer { bytes in
            for index in 0..<max(0, bytes.count - 2) where bytes[index] == UInt8(ascii: "<") {
                guard bytes[index + 1] == UInt8(ascii: "!") else { continue }
                if [UInt8(ascii: "D"), UInt8(ascii: "E")].contains(bytes[index + 2]) { return true }
            }
            return false
        }
    }

    /// The encoding in the XML declaration, or nil if there is none.
    private static func declaredEncoding(_ document: [UInt8]) -> String? {
        let start = document.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0
        guard document[start...].starts(with: Array("<?xml".utf8)) else { return nil }
        let declaration = document[start...].prefix(256).prefix { $0 != UInt8(ascii: ">") }
        let text = String(decoding: declaration, as: UTF8.self)
        guard let name = text.range(of: "encoding") else { return nil }
        // The encoding is in quotes after the name.
        let parts = text[name.upperBound...].split(maxSplits: 2, omittingEmptySubsequences: false) {
            $0 == "\"" || $0 == "'"
        }
        return parts.count == 3 ? String(parts[1]) : nil
    }
}

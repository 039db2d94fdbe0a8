import Foundation
import FoundationXML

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
        let parser = XMLParser(data: Data(document))
        parser.shouldResolveExternalEntities = false
        let reader = TreeReader()
        parser.delegate = reader
        let isDone = parser.parse()
        if let problem = reader.problem { throw problem }
        guard isDone, let root = reader.root else {
            let reason = parser.parserError.map { reasons[($0 as NSError).code] ?? "it is not well-formed" }
            throw MalformedXML(description: "not XML, in line \(parser.lineNumber): \(reason ?? "it ends too early")")
        }
        return root
    }

    /// Sentences for the usual errors, by libxml2's numbers in xmlerror.h.
    private static let reasons: [Int: String] = {
        let entity = "& begins an entity that XML does not have; & itself is written &amp;"
        let attribute = "the value of an attribute must be in quotes"
        return [
            4: "there is no element", 5: "unexpected text after the end of the document",
            9: "XML cannot carry one of its characters", 22: entity, 23: entity, 26: entity,
            38: "< in an attribute is written &lt;",
            39: attribute, 41: attribute, 64: "the declaration <?xml is not at the very beginning",
            68: "< begins no element; < itself is written &lt;", 73: "an element's tag does not end with >",
            76: "an element ends with another name than it began with", 77: "an element does not end",
        ]
    }()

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

/// Builds the tree. It lives for one call of `parse`, on one thread.
private final class TreeReader: NSObject, XMLParserDelegate {
    private(set) var root: XMLElement?
    private(set) var problem: MalformedXML?
    private var open: [XMLElement] = []
    private var count = 0

    func parser(
        _ parser: XMLParser, didStartElement name: String, namespaceURI: String?, qualifiedName: String?,
        attributes: [String: String]
    ) {
        count += 1
        if open.count >= XMLElement.depth {
            refuse("elements are nested deeper than \(XMLElement.depth)", parser)
        } else if count > XMLElement.count {
            refuse("there are more than \(XMLElement.count) elements", parser)
        } else {
            open.append(XMLElement(name: name))
        }
    }

    func parser(_ parser: XMLParser, didEndElement name: String, namespaceURI: String?, qualifiedName: String?) {
        guard problem == nil, let element = open.popLast() else { return }
        if open.isEmpty { root = element } else { open[open.count - 1].children.append(element) }
    }

    func parser(_ parser: XMLParser, foundCharacters characters: String) { add(characters) }

    func parser(_ parser: XMLParser, foundCDATA block: Data) { add(String(decoding: block, as: UTF8.self)) }

    private func add(_ text: String) {
        guard problem == nil, !open.isEmpty else { return }
        open[open.count - 1].text += text
    }

    private func refuse(_ reason: String, _ parser: XMLParser) {
        if problem == nil { problem = MalformedXML(description: "\(reason), in line \(parser.lineNumber)") }
        parser.abortParsing()
    }
}

internal import CStarlingExpat

/// Builds the tree of one document with Expat.
final class XMLTreeReader {
    private let parser: XML_Parser
    private let document: [UInt8]
    private var root: XMLElement?
    /// The limit that was exceeded. Expat may still call a handler after it was stopped.
    private var problem: MalformedXML?
    private var open: [XMLElement] = []
    private var count = 0
    private var isInCDATA = false

    private init(_ parser: XML_Parser, _ document: [UInt8]) {
        self.parser = parser
        self.document = document
    }

    static func read(_ document: [UInt8]) throws(MalformedXML) -> XMLElement {
        // This encoding overrides the one that a document declares.
        guard let length = CInt(exactly: document.count), let parser = XML_ParserCreate("UTF-8") else {
            throw MalformedXML(description: "there is not enough memory for the document")
        }
        defer { XML_ParserFree(parser) }
        let reader = XMLTreeReader(parser, document)
        reader.setHandlers()
        _ = withExtendedLifetime(reader) { XML_Parse(parser, document, length, 1) }
        if let problem = reader.problem { throw problem }
        // Text after the root is ignored, because clients of earlier releases could send some.
        guard let root = reader.root else {
            throw MalformedXML(description: "not XML, in line \(reader.line): \(reader.reason)")
        }
        return root
    }

    private var line: XML_Size { XML_GetCurrentLineNumber(parser) }

    // MARK: - Events

    private func setHandlers() {
        XML_SetUserData(parser, Unmanaged.passUnretained(self).toOpaque())
        XML_SetStartElementHandler(parser) { data, name, _ in
            if let name { XMLTreeReader.running(data)?.start(String(cString: name)) }
        }
        XML_SetEndElementHandler(parser) { data, _ in XMLTreeReader.running(data)?.end() }
        XML_SetStartCdataSectionHandler(parser) { XMLTreeReader.running($0)?.isInCDATA = true }
        XML_SetEndCdataSectionHandler(parser) { XMLTreeReader.running($0)?.isInCDATA = false }
        XML_SetCharacterDataHandler(parser) { data, text, length in
            XMLTreeReader.running(data)?.add(UnsafeRawBufferPointer(start: text, count: Int(length)))
        }
    }

    /// The reader of a handler's user data, or nil if it has refused the document.
    private static func running(_ data: UnsafeMutableRawPointer?) -> XMLTreeReader? {
        let reader = data.map { Unmanaged<XMLTreeReader>.fromOpaque($0).takeUnretainedValue() }
        return reader?.problem == nil ? reader : nil
    }

    private func start(_ name: String) {
        count += 1
        if open.count >= XMLElement.depth {
            refuse("elements are nested deeper than \(XMLElement.depth)")
        } else if count > XMLElement.count {
            refuse("there are more than \(XMLElement.count) elements")
        } else {
            open.append(XMLElement(name: name))
        }
    }

    private func end() {
        guard let element = open.popLast() else { return }
        if open.isEmpty { root = element } else { open[open.count - 1].children.append(element) }
    }

    /// Expat passes text in pieces, but never splits a character.
    private func add(_ text: UnsafeRawBufferPointer) {
        guard !open.isEmpty else { return }
        // CDATA keeps its line ends, as in earlier releases. Expat would change them.
        open[open.count - 1].text += isInCDATA ? source : String(decoding: text, as: UTF8.self)
    }

    /// The part of the document that has caused the current event.
    private var source: String {
        let bytes = document.dropFirst(XML_GetCurrentByteIndex(parser)).prefix(Int(XML_GetCurrentByteCount(parser)))
        return String(decoding: bytes, as: UTF8.self)
    }

    private func refuse(_ reason: String) {
        problem = MalformedXML(description: "\(reason), in line \(line)")
        XML_StopParser(parser, 0)
    }

    // MARK: - Errors

    private static let badEntity = "& begins an entity that XML does not have; & itself is written &amp;"
    private static let badCharacter = "XML cannot carry one of its characters"
    private static let otherError = "it is not well-formed"

    private var reason: String {
        switch XML_GetErrorCode(parser) {
        case XML_ERROR_NO_ELEMENTS, XML_ERROR_SYNTAX: open.isEmpty ? "there is no element" : "an element does not end"
        case XML_ERROR_UNCLOSED_TOKEN, XML_ERROR_UNCLOSED_CDATA_SECTION: "it ends too early"
        case XML_ERROR_TAG_MISMATCH: "an element ends with another name than it began with"
        case XML_ERROR_MISPLACED_XML_PI: "the declaration <?xml is not at the very beginning"
        case XML_ERROR_UNDEFINED_ENTITY: Self.badEntity
        case XML_ERROR_BAD_CHAR_REF: Self.badCharacter
        case XML_ERROR_INVALID_TOKEN: Self.reason(forByteAt: Int(XML_GetCurrentByteIndex(parser)), in: document)
        default: Self.otherError
        }
    }

    /// Expat has one code for all unexpected characters. The markup before the character tells the usual mistakes apart.
    private static func reason(forByteAt offset: Int, in document: [UInt8]) -> String {
        guard document.indices.contains(offset) else { return otherError }
        let found = Unicode.Scalar(document[offset])
        if found < " ", !"\t\n\r".unicodeScalars.contains(found) { return badCharacter }
        guard let mark = document[..<offset].lastIndex(where: "<>&;=".utf8.contains) else {
            return "there is no element"
        }
        let isAdjacent = mark + 1 == offset
        return switch Unicode.Scalar(document[mark]) {
        case "&": badEntity
        case "<" where isAdjacent: "< begins no element; < itself is written &lt;"
        case "<" where found == "<": "an element's tag does not end with >"
        case "=" where isAdjacent: "the value of an attribute must be in quotes"
        case "=" where found == "<": "< in an attribute is written &lt;"
        default: otherError
        }
    }
}

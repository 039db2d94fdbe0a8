import Testing

@testable import HTTPServer
@testable import LegacyClients

@Suite("XML-RPC")
struct XMLRPCTests {
    private func call(_ value: String) throws -> XMLRPCValue {
        let text = "<methodCall><methodName>m</methodName><params><param>\(value)</param></params></methodCall>"
        let call = try XMLRPCCall(Array(text.utf8))
        #expect(call.method == "m" && call.arguments.count == 1)
        return try #require(call.arguments.first)
    }

    @Test(
        "reads every supported type in its valid spellings, and writes it back",
        arguments: [
            ("<value>plain &lt;text&gt;</value>", .string("plain <text>")), ("<value/>", .string("")),
            ("<value>é&#x1F426;<!-- c -->\r\n&#13;</value>", .string("é\u{1F426}\n\r")),
            ("<value>é<![CDATA[é\r\n]&]]>\r\n</value>", .string("éé\r\n]&\n")),
            ("<value><string> s </string></value>", .string(" s ")),
            ("<value><string><![CDATA[<a>]]></string></value>", .string("<a>")),
            ("<value>\n <int> -5 </int>\n</value>", .int(-5)), ("<value><i4>+7</i4></value>", .int(7)),
            ("<value><i8>9223372036854775807</i8></value>", .int(.max)),
            ("<value><boolean>1</boolean></value>", .bool(true)),
            ("<value><double>-1.5e3</double></value>", .double(-1_500)), ("<value><nil/></value>", .null),
            ("<value><base64>AAE=\n</base64></value>", .bytes([0, 1])),
            (
                "<value><array><data><value>a</value><value><nil/></value></data></array></value>",
                .array([.string("a"), .null])
            ),
            (
                "<value><struct><member><name>k</name><value><int>1</int></value></member></struct></value>",
                .structure([.init(name: "k", value: .int(1))])
            ),
        ] as [(String, XMLRPCValue)])
    func reads(_ text: String, _ value: XMLRPCValue) throws {
        #expect(try call(text) == value)
        var written = ""
        value.write(to: &written)
        #expect(try call(written) == value, "\(written)")
    }

    @Test(
        "refuses invalid values, and says why",
        arguments: [
            ("<value><int>9223372036854775808</int></value>", "9223372036854775808 is beyond 64 bits"),
            ("<value><int>1.5</int></value>", "\"1.5\" is no int"),
            ("<value><double>nan</double></value>", "nan is not finite"),
            ("<value><double>1e999</double></value>", "1e999 is not finite"),
            ("<value><boolean>yes</boolean></value>", "\"yes\" is not a boolean"),
            (
                "<value><dateTime.iso8601>19980717T14:08:55</dateTime.iso8601></value>",
                "type dateTime.iso8601 are not supported"
            ),
            ("<value><int>1</int><int>2</int></value>", "a value has 2 types"),
            ("<int>1</int>", "a value is expected, and not int"),
            ("<value><array><value/></array></value>", "an array has one data"),
            (
                "<value><struct><member><name>a</name><value/></member><member><name>a</name><value/></member></struct></value>",
                "two members a"
            ),
            ("<value><struct><member><name>a</name></member></struct></value>", "each with a name and a value"),
        ])
    func refuses(_ text: String, _ reason: String) throws {
        let problem = #expect(throws: MalformedXML.self) { try call(text) }
        #expect(problem?.description.contains(reason) ?? false, "\(problem?.description ?? "")")
    }

    @Test(
        "refuses documents that it does not read, before or while it parses them",
        arguments: [
            ("", "not XML"), ("<methodCall>", "not XML"), ("hello", "not XML"), ("<a>&nothing;</a>", "not XML"),
            ("<a></b>", "not XML"),
            (" <?xml version='1.0'?><a/>", "the declaration <?xml is not at the very beginning"),
            ("<other/>", "a methodCall is expected, and not other"),
            ("<methodCall/>", "has no methodName"),
            ("<!DOCTYPE a [<!ENTITY b \"bomb\">]><a>&b;</a>", "a document type is not allowed"),
            ("<!DOCTYPE a SYSTEM \"file:///etc/passwd\"><a/>", "a document type is not allowed"),
            ("<?xml version=\"1.0\" encoding=\"ISO-8859-1\"?><a/>", "the encoding is ISO-8859-1"),
            ("\u{FEFF}<?xml version='1.0' encoding = 'utf-16'?><a/>", "the encoding is utf-16"),
            (String(repeating: "<a>", count: 300), "nested deeper than 200"),
        ])
    func documents(_ text: String, _ reason: String) {
        let problem = #expect(throws: MalformedXML.self) { try XMLRPCCall(Array(text.utf8)) }
        #expect(problem?.description.contains(reason) ?? false, "\(problem?.description ?? "")")
    }

    @Test(
        "names the line and the mistake in a document that is not well-formed",
        arguments: [
            ("{}", "there is no element"), ("<a>", "an element does not end"), ("<a", "it ends too early"),
            ("<a></b>", "an element ends with another name"),
            ("<a>b & c</a>", "& begins an entity"), ("<a>&nbsp;</a>", "& begins an entity"),
            ("<a>1 < 2</a>", "< begins no element"), ("<a><b</a>", "an element's tag does not end"),
            ("<a>\u{7}</a>", "XML cannot carry"), ("<a>&#7;</a>", "XML cannot carry"),
            ("<a b=c/>", "the value of an attribute"), ("<a b='<'/>", "< in an attribute"),
        ] as [(String, String)])
    func mistakes(_ text: String, _ reason: String) {
        let problem = #expect(throws: MalformedXML.self) { try XMLRPCCall(Array("\n\(text)".utf8)) }
        #expect(problem?.description.hasPrefix("not XML, in line 2: \(reason)") == true, "\(problem as Any)")
    }

    /// As an argument of `documents`, the whole text would be printed.
    @Test("refuses too many elements")
    func manyElements() {
        documents("<a>" + String(repeating: "<b/>", count: 200_001) + "</a>", "more than 200000 elements")
    }

    @Test("ignores text after the call")
    func trailingText() throws {
        #expect(try XMLRPCCall(Array("<methodCall><methodName>m</methodName></methodCall>x<b/>".utf8)).method == "m")
    }

    @Test("refuses invalid UTF-8, and UTF-16 without a byte order mark")
    func encodings() {
        let damaged: [UInt8] = Array("<a>".utf8) + [0xFF] + Array("</a>".utf8)
        let utf16: [UInt8] = "<a/>".utf8.flatMap { [$0, 0] }
        for bytes in [damaged, utf16] {
            let problem = #expect(throws: MalformedXML.self) { try XMLRPCCall(bytes) }
            #expect(problem?.description == "the document is not UTF-8")
        }
    }

    @Test("writes responses and faults, and numbers beyond 32 bits as i8")
    func writes() {
        #expect(
            XMLRPCResponse.value(.int(1 << 40)).document.contains(
                "<params><param><value><i8>1099511627776</i8></value></param>"))
        #expect(XMLRPCResponse.value(.int(-(1 << 31))).document.contains("<int>-2147483648</int>"))
        let fault = XMLRPCResponse.fault(code: 2, "a < b").document
        #expect(fault.contains("<name>faultCode</name><value><int>2</int></value>"))
        #expect(fault.contains("<name>faultString</name><value><string>a &lt; b</string></value>"))
    }

    @Test("writes a string that XML cannot carry as its bytes")
    func controlCharacters() {
        var text = ""
        XMLRPCValue.string("bell \u{7}").write(to: &text)
        #expect(text == "<value><base64>YmVsbCAH</base64></value>")
    }
}

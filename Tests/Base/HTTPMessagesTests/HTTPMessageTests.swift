import HTTPMessages
import Testing

@Suite("Requests and responses")
struct HTTPMessageTests {
    @Test("no text in a header's value or name can become another header")
    func injection() {
        var fields: HTTPFields = [.location: "/a\r\nSet-Cookie: b\0"]
        fields[.origin] = " \tü\n"
        #expect(fields.map(\.value) == ["/a  Set-Cookie: b", "ü"])
        for name in ["", "a b", "a:", "a\r\n", "ü"] { #expect(HTTPField.Name(name) == nil) }
    }

    @Test("names ignore case, and keep their spelling")
    func names() throws {
        let name = try #require(HTTPField.Name("content-TYPE"))
        #expect(name == .contentType && Set([name, .contentType]).count == 1 && name != .contentRange)
        #expect(name.rawName == "content-TYPE")
    }

    @Test("several values of a name are joined, and a new value replaces all of them")
    func severalValues() {
        var fields: HTTPFields = [.vary: "a", .cookie: "b=1", .vary: "c", .cookie: "d=2"]
        #expect(fields[.vary] == "a, c" && fields[.cookie] == "b=1; d=2" && fields[values: .vary] == ["a", "c"])
        fields[.vary] = "e"
        fields[.cookie] = nil
        #expect(fields == [.vary: "e"])
    }

    @Test(
        "a target is split at its first question mark",
        arguments: [("/a", "/a", nil), ("/a%3F?b?c#d", "/a%3F", "b?c"), ("/a#b?c", "/a", nil), ("/?", "/", "")]
            as [(String, String, String?)])
    func target(text: String, path: String, query: String?) {
        let uri = Request(head: HTTPRequest(method: .get, authority: nil, path: text)).uri
        #expect(uri.path == path && uri.query == query && uri.string == text)
    }

    @Test("collecting a body stops at the limit")
    func limit() async throws {
        #expect(try await RequestBody(bytes: [1, 2]).collect(upTo: 2) == [1, 2])
        #expect(try await RequestBody(bytes: [1, 2]).collect(upTo: 1) == nil)
        #expect(try await RequestBody { [1, 2, 3] }.collect(upTo: 1_000) == nil)
    }
}

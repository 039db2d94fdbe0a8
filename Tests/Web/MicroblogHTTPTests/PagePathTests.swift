import HTTPMessages
import Microblog
import Testing
import TupleSpace

@testable import HTTPServer
@testable import MicroblogHTTP

@Suite("Addresses of pages")
struct PagePathTests {
    @Test("are those of Mastodon, for every name that can be in one")
    func paths() {
        #expect(PagePath.person("ann") == "/@ann" && PagePath.post(TupleID(7), by: "ann") == "/@ann/7")
        #expect(PagePath.topic("tea") == "/tags/tea" && PagePath.topic("Grüße") == "/tags/Gr%C3%BC%C3%9Fe")
        // Raw tuples may have any name.
        #expect(PagePath.person("") == nil && PagePath.topic("..") == nil && PagePath.topic("a/b") == "/tags/a%2Fb")
        #expect(PagePath.post(TupleID(7), by: "") == "/posts/7")
        // The addresses of feeds cannot be those of pages.
        #expect(PagePath.topic("v1.atom") == "/topics/v1.atom" && PagePath.person("ann.rss") == nil)
    }

    @Test("resolve to their person, post or topic, in current and former spellings")
    func targets() {
        let origin = RequestOrigin(called: "here.example", isSecure: true)
        let cases: [(String, PagePath.Target?)] = [
            ("https://here.example/@ann", .person("ann")), ("http://HERE.example/users/ann", .person("ann")),
            ("https://here.example/%40ann/", .person("ann")), ("https://here.example/@ann/7#x", .post(TupleID(7))),
            ("https://here.example/posts/7?x", .post(TupleID(7))), ("https://here.example/tags/tea", .topic("tea")),
            ("https://here.example/topics/a%20b", .topic("a b")), ("https://here.example/@ann/x", nil),
            ("https://here.example/", nil), ("https://here.example", nil), ("https://there.example/@ann", nil),
            ("here.example/@ann", nil), ("https://here.example/@ann/7/edit", nil), ("@ann@here.example", nil),
        ]
        for (address, target) in cases {
            #expect(PagePath.target(of: address, origin: origin) == target, "\(address)")
        }
    }

    @Test("are found without their scheme, and by the addresses of their parts")
    func copied() {
        let origin = RequestOrigin(called: "here.example", isSecure: true)
        let cases: [(String, PagePath.Target?)] = [
            ("here.example/@ann", .person("ann")), ("HERE.example/@ann/7", .post(TupleID(7))),
            ("https://here.example/@ann/with_replies?x", .person("ann")),
            ("https://here.example/@ann/tagged/tea", .person("ann")),
            ("https://here.example/@ann/7/favourites", .post(TupleID(7))), ("here.example/posts/7/", .post(TupleID(7))),
            ("here.example/tags/tea", .topic("tea")), ("here.example/tags/tea/x", nil), ("here.example", nil),
            ("there.example/@ann/x", nil), ("ann", nil), ("", nil), ("and/or", nil), ("/@ann", nil),
            ("ftp://here.example/@ann", nil),
        ]
        for (address, target) in cases {
            #expect(PagePath.target(ofCopied: address, origin: origin) == target, "\(address)")
        }
    }

    @Test("routes capture the user name after an @")
    func routes() throws {
        var routes = Routes()
        routes.on(.get, "/@:user") { _ in .text("") }
        routes.on(.get, "/@:user/:id") { _ in .text("") }
        routes.on(.get, "/about") { _ in .text("") }
        func match(_ path: String) -> [String: String]? {
            guard case .found(_, let parameters) = routes.match(.get, path) else { return nil }
            return parameters
        }
        #expect(match("/@ann") == ["user": "ann"] && match("/%40ann/") == ["user": "ann"])
        #expect(match("/@ann/7") == ["user": "ann", "id": "7"] && match("/@%C3%A4") == ["user": "ä"])
        #expect(match("/about") == [:])
        for path in ["/@", "/ann", "/@/7", "/@ann/7/8", "/x@ann"] { #expect(match(path) == nil, "\(path)") }
    }
}

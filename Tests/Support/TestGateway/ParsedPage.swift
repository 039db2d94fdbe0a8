import RichText
import Testing
import WebBasics

/// A page as a tree of elements. A test that asks it for a form's value or a post cannot pass by accident, as a search for missing markup can.
struct ParsedPage {
    final class Element {
        let name: String
        private let tag: HTMLTokenizer.Tag?
        fileprivate var children: [Element] = []
        /// Only for text, which is an element without a name.
        fileprivate var words = ""

        fileprivate init(_ tag: HTMLTokenizer.Tag?) { (name, self.tag) = (tag?.name ?? "", tag) }

        /// Empty for an attribute without a value.
        subscript(attribute: String) -> String? {
            tag?[attribute].map { HTMLText.unescaped(String(decoding: $0, as: UTF8.self)) }
        }

        /// The elements within this one, in the page's order.
        func all(_ names: String...) -> [Element] { descendants.filter { names.contains($0.name) } }

        /// With single spaces.
        var text: String { rawText.split(whereSeparator: \.isWhitespace).joined(separator: " ") }

        fileprivate var rawText: String { descendants.map(\.words).joined() }
        private var descendants: [Element] { children.flatMap { [$0] + $0.descendants } }
    }

    struct Form {
        let element: Element

        var action: String? { element["action"] }

        /// The fields that a browser would send without any input, apart from files and buttons.
        var fields: [(String, String)] {
            element.all("input", "select", "textarea").compactMap { control in
                guard let name = control["name"], control["disabled"] == nil else { return nil }
                return Self.value(of: control).map { (name, $0) }
            }
        }

        subscript(name: String) -> String? { fields.first { $0.0 == name }?.1 }

        /// The values that a list offers.
        func options(of name: String) -> [String] {
            element.all("select").filter { $0["name"] == name }.flatMap { $0.all("option") }.map(Self.value(ofOption:))
        }

        private static func value(of control: Element) -> String? {
            switch (control.name, control["type"]) {
            // Browsers drop a line end after the start tag.
            case ("textarea", _): return String(control.rawText.trimmingPrefix("\n"))
            case ("select", _):
                let options = control.all("option")
                return (options.last { $0["selected"] != nil } ?? options.first).map(value(ofOption:))
            case (_, "checkbox"), (_, "radio"): return control["checked"] == nil ? nil : control["value"] ?? "on"
            case (_, "file"), (_, "submit"): return nil
            default: return control["value"] ?? ""
            }
        }

        private static func value(ofOption option: Element) -> String { option["value"] ?? option.text }
    }

    struct Link: Equatable {
        let address: String
        let text: String
    }

    struct Post {
        let id: String
        /// Everything that the post shows, also its author and buttons.
        let text: String
    }

    private static let withoutEnd: Set = ["br", "hr", "img", "input", "link", "meta", "source", "track", "wbr"]

    let root = Element(nil)

    init(_ html: String) {
        var (tokens, open) = (HTMLTokenizer(Array(html.utf8)), [root])
        while let token = tokens.next() {
            switch token {
            case .text(let bytes):
                let text = Element(nil)
                text.words = HTMLText.unescaped(String(decoding: bytes, as: UTF8.self))
                open.last?.children.append(text)
            case .tag(let tag) where tag.isEnd:
                if let start = open.lastIndex(where: { $0.name == tag.name }) { open.removeSubrange(start...) }
            case .tag(let tag):
                let element = Element(tag)
                open.last?.children.append(element)
                if !Self.withoutEnd.contains(tag.name) { open.append(element) }
            }
        }
    }

    var text: String { root.text }
    var forms: [Form] { root.all("form").map(Form.init) }
    var links: [Link] { root.all("a").compactMap { link in link["href"].map { Link(address: $0, text: link.text) } } }

    var posts: [Post] {
        root.all("article").compactMap { article in
            article["id"]?.wholeMatch(of: #/post-(\d+)/#).map { Post(id: String($0.1), text: article.text) }
        }
    }

    func form(to action: String) -> Form? { forms.first { $0.action == action } }
}

extension RawClient.Reply {
    var page: ParsedPage { ParsedPage(body) }
}

extension TestBrowser {
    func page(_ path: String) async throws -> ParsedPage { try await get(path).page }

    /// Sends a form as it is on its page, with these values typed in.
    @discardableResult
    func submit(_ form: ParsedPage.Form?, _ typed: [String: String] = [:]) async throws -> RawClient.Reply {
        let form = try #require(form)
        try #require(Set(typed.keys).isSubset(of: form.fields.map(\.0)))
        return try await send(form.action ?? "", form.fields.map { ($0.0, typed[$0.0] ?? $0.1) })
    }

    var isSignedIn: Bool { get async throws { try await get("/account").status == 200 } }

    /// Signs in at another browser, after which this one's sign-in no longer counts as recent.
    func becomeStale() async throws {
        let reply = try await TestBrowser(client, name).send("/login", [("name", name), ("password", Self.password)])
        try #require(reply.status == 303)
    }
}

import HTTPServer
import Microblog
import WebBasics

/// The part of a long list that an address asks for: a search text, and the number of entries to skip.
struct ListWindow {
    struct Pager: Encodable, Sendable {
        var previousURL: String?
        var nextURL: String?
    }

    static let size = 50

    let sought: String
    let offset: Int
    private let key: String
    private let path: String

    init(_ context: RequestContext, at path: String) throws {
        let query = try context.query(allowing: "q", "offset")
        sought = (query["q"] ?? "").prefix(100).split(separator: " ").joined(separator: " ")
        key = Spelling.key(String(sought.drop { $0 == "@" }))
        offset = Int(query["offset"].flatMap { UInt32($0) } ?? 0)
        self.path = path
    }

    var address: String { address(at: offset) }

    func matches(_ text: @autoclosure () -> String) -> Bool { key.isEmpty || Spelling.key(text()).contains(key) }

    func shown<Entry>(of all: [Entry]) -> ArraySlice<Entry> { all.dropFirst(offset).prefix(Self.size) }

    /// Nil if the list fits on one page.
    func pager(count: Int) -> Pager? {
        guard offset > 0 || count > Self.size else { return nil }
        return Pager(
            previousURL: offset > 0 ? address(at: offset - Self.size) : nil,
            nextURL: count > offset + Self.size ? address(at: offset + Self.size) : nil)
    }

    private func address(at offset: Int) -> String {
        var query = sought.isEmpty ? [] : ["q=\(PercentCoding.encode(sought))"]
        if offset > 0 { query.append("offset=\(offset)") }
        return query.isEmpty ? path : path + "?" + query.joined(separator: "&")
    }
}

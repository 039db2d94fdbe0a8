import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleJSON
import TupleSpace
import WebBasics

/// Responses with one page of a list. Their `Link` header leads to the pages before and after it.
extension Call {
    /// Adds the addresses of the next and previous page.
    /// - Parameter hasOlder: whether there is a next page. Some clients follow `next` until there is none.
    func respond<ID: CustomStringConvertible>(_ items: [JSON], oldest: ID?, newest: ID?, hasOlder: Bool) -> Response {
        respond(.array(items), oldest: oldest, newest: newest, hasOlder: hasOlder)
    }

    func respond<ID: CustomStringConvertible>(_ page: JSON, oldest: ID?, newest: ID?, hasOlder: Bool) -> Response {
        let next = hasOlder ? oldest.map { "max_id=\($0)" } : nil
        return respond(page, next: next, previous: newest.map { "min_id=\($0)" })
    }

    /// The same for lists that are counted from their beginning, such as trends.
    /// - Parameters:
    ///   - items: one more than the page has, if there is a next page.
    ///   - name: the member that has the list, or nil if the response is only the list.
    func respond(_ items: [JSON], limit: Int, named name: String? = nil) -> Response {
        let page = JSON.array(Array(items.prefix(limit)))
        return respond(
            name.map { .object([.init($0, page)]) } ?? page,
            next: items.count > limit ? "offset=\(offset + limit)" : nil,
            previous: offset >= limit ? "offset=\(offset - limit)" : nil)
    }

    /// - Parameter next: the query with which the next page begins. Its link comes first, because some clients look only there.
    /// - Parameter previous: the query with which the previous page begins.
    private func respond(_ page: JSON, next: String?, previous: String?) -> Response {
        let places = ["max_id", "min_id", "since_id", "offset"]
        let otherParameters = context.query.filter { !places.contains($0.name) }
            .map { "\(PercentCoding.encode($0.name))=\(PercentCoding.encode($0.value))&" }.joined()
        let links = [(next, "next"), (previous, "prev")].compactMap { index, name in
            index.map { "<\(entities.origin)\(context.path)?\(otherParameters)\($0)>; rel=\"\(name)\"" }
        }
        return respond(page, links.isEmpty ? [:] : [.link: links.joined(separator: ", ")])
    }

    var offset: Int { min(max(parameters.hint("offset") ?? 0, 0), 10_000) }

    func respond(accounts found: AccountList) -> Response {
        respond(
            found.accounts.map(entities.account), oldest: found.oldest, newest: found.newest,
            hasOlder: found.hasOlder)
    }

    /// Responds with a page of a complete list, which is sorted from the newest to the oldest entry. Moderators get
    /// longer pages.
    func respond<Item>(_ all: [Item], _ id: (Item) -> TupleID, _ json: (Item) -> JSON) throws -> Response {
        let page = try self.page(of: all, id)
        let oldest = page.last.map(id)
        return respond(
            page.map(json), oldest: oldest, newest: page.first.map { id($0) },
            hasOlder: oldest.map { oldest in all.contains { id($0) < oldest } } ?? false)
    }

    /// The part of a complete list for which a moderator asks.
    func page<Item>(of all: [Item], _ id: (Item) -> TupleID) throws -> [Item] {
        let (bounds, limit) = (try parameters.page(), parameters.limit(default: 100, maximum: 200))
        let within = all.filter { bounds.contains(id($0)) }
        return Array(bounds.minID == nil ? within.prefix(limit) : within.suffix(limit))
    }
}

extension HTTPField.Name {
    fileprivate static let link = HTTPField.Name("Link")!
}

import Testing
import TupleSpace

@Suite("Reading page by page")
struct PageReaderTests {
    private let store = InMemoryTupleStore()
    private let any = Template([.any])

    private func write(_ count: Int) async throws -> [TupleID] {
        var ids: [TupleID] = []
        for number in 0..<count {
            ids.append(try await store.write(Tuple([.int(Int64(number))]), to: "s", key: nil).id)
        }
        return ids
    }

    @Test("all pages have the size, order and bounds of the first one", arguments: [Page.Order.oldest, .newest])
    func pages(order: Page.Order) async throws {
        let ids = try await write(7)
        let first = Page(limit: 2, order: order, after: ids[0], before: ids[6])
        var reader = PageReader(any, from: "s", of: store, first: first)
        var pages: [[TupleID]] = []
        while let tuples = try await reader.next() { pages.append(tuples.map(\.id)) }
        #expect(pages.map(\.count) == [2, 2, 1] && !reader.hasMore && reader.position != nil)
        #expect(Array(pages.joined()) == (order == .oldest ? Array(ids[1...5]) : Array(ids[1...5].reversed())))
    }

    @Test("readAllPages returns more tuples than a page holds, and none of an empty space")
    func all() async throws {
        #expect(try await store.readAllPages(any, from: "s").isEmpty)
        let ids = try await write(Limits.pageTuples + 1)
        #expect(try await store.readAllPages(any, from: "s").map(\.id) == ids)
    }
}

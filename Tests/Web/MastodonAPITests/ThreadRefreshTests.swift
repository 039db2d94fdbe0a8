import Federation
import HTTPMessages
import Microblog
import Testing
import TupleJSON
import TupleSpace

@testable import MastodonAPI

@Suite("Threads whose posts are still coming")
struct ThreadRefreshTests {
    @Test("an app asks again for a while, at any server, and learns how many posts have come")
    func answers() throws {
        let refresh = ThreadRefresh(of: TupleID(7), known: 3, begin: WallTime(seconds: 1))
        let field = HTTPField.Name("Mastodon-Async-Refresh")!
        #expect(refresh.header[field] == "id=\"7-3-1000\", retry=5")
        #expect(ThreadRefresh(refresh.id) == refresh)
        func answer(_ count: Int, after milliseconds: UInt64) -> [String] {
            let answer = refresh.answer(count: count, now: WallTime(milliseconds: 1_000 + milliseconds))[
                "async_refresh"]
            return [answer?["status"]?.string ?? "", "\(answer?["result_count"]?.integer ?? -1)"]
        }
        #expect(answer(3, after: 5_000) == ["running", "0"])
        #expect(answer(5, after: 10_000) == ["running", "2"])
        // Posts may be deleted meanwhile.
        #expect(answer(2, after: ThreadRefresh.length.milliseconds) == ["finished", "0"])
        // The clock was set back.
        #expect(
            refresh.answer(count: 3, now: WallTime(milliseconds: 0))["async_refresh"]?["status"]?.string == "finished")
    }

    @Test(
        "other ids are unknown",
        arguments: ["", "7", "7-3", "7-3-1-1", "a-b-c", "7--3-1", "7-3-", "-1-3-1", "99999999999999999999-1-1"])
    func strangeIDs(_ id: String) { #expect(ThreadRefresh(id) == nil) }
}

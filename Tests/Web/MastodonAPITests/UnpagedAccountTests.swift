import HTTPServer
import Testing
import TupleJSON
import TupleSpace

@testable import MastodonAPI
@testable import Microblog

@Suite("Lists of accounts without pages")
struct UnpagedAccountTests {
    @Test("end where their share of the response is full, and admins are told whose list was cut")
    func share() {
        let microblog = Microblog(store: InMemoryTupleStore(), settings: .init(featureLevel: { nil }))
        let entities = Entities(
            sources: EntitySources(microblog: microblog), origin: "https://a.example", reader: .member("bob"))
        var account = Account(id: TupleID(7), name: "ann")
        account.profile.note = String(repeating: "x", count: 10_000)
        let accounts = Array(repeating: account, count: 5)
        let all = accounts.map(entities.account)
        #expect(entities.unpaged(accounts) == .array(all))
        #expect(microblog.log.leftOut.all.isEmpty)
        let lists = GatewayLimits.unpagedAccountBytes / 30_000
        #expect(entities.unpaged(accounts, oneOf: lists) == .array(Array(all.prefix(2))))
        #expect(microblog.log.leftOut.all == [.init("end of a list of accounts", of: "bob", from: .page)])
    }
}

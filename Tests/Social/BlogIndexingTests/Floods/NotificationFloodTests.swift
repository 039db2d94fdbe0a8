@testable import BlogIndexing
import BlogModel
import Testing
import TupleSpace

@Suite("A flood of notifications")
struct NotificationFloodTests {
    @Test("from one member pushes out nobody else's", arguments: [false, true])
    func oneSender(isBlocked: Bool) {
        var index = FedIndex()
        if isBlocked { index.write(.block(by: "ann", "bob")) }
        let count = BlogLimits.notifications - (isBlocked ? 0 : BlogLimits.notificationShare)
        let earlier = (0..<count).map { index.post("@ann", by: AccountName("fan\($0 % 50)")) }
        for _ in 0..<1_500 { index.post("@ann", by: "bob") }
        let list = index.notifications(of: "ann")
        #expect(list.starts(with: earlier) && list.count < 2_200)
    }

    @Test(
        "from many accounts pushes out no direct message and no notice", arguments: ["local", "instance", "instances"])
    func manySenders(origin: String) {
        var index = FedIndex()
        let notice = AccountNotice.event(.passwordChanged, key: 1, detail: nil).record(for: "ann")
        var kept = [index.write(.record(notice))] + (0..<5).map { _ in index.message(to: "ann", from: "carol") }
        if origin != "instances" { kept.append(index.message(to: "ann", from: "bea@b.example")) }
        for number in 0..<2_400 {
            let host = origin == "instance" ? "c.example" : "c\(number).example"
            index.message(
                to: "ann", from: AccountName(origin == "local" ? "fan\(number % 20)" : "fan\(number)@\(host)"))
        }
        let list = index.notifications(of: "ann")
        #expect(list.starts(with: kept) && list.count < 2_200)
    }

    @Test("from a busy group pushes out no mention")
    func busyGroup() {
        var index = FedIndex()
        let mention = index.post("@ann", by: "bob")
        for number in 0..<1_200 {
            let author = AccountName("fan\(number % 50)")
            let post = index.post("tea", by: author)
            index.state.notifier.notify("ann", .init(id: NotificationID(post), kind: .status, from: author, post: post))
        }
        #expect(index.notifications(of: "ann").first == mention)
    }

    @Test("of equal likes is one notification")
    func equalLikes() {
        var index = FedIndex()
        let like = Fact.favourite(by: "bob", post: index.post("hello", by: "ann"), author: "ann")
        let events = (0..<10).map { _ in index.event(like.fields, in: like.space) }
        let news = index.apply(events).count { if case .notified = $0 { true } else { false } }
        #expect(news == 1 && index.notifications(of: "ann") == [events[9].tuple.id])
        index.apply([events[9].turned(into: .take)])
        #expect(index.notifications(of: "ann") == [events[8].tuple.id])
    }

    @Test("of direct messages hides no other conversation")
    func conversations() {
        var fed = FedIndex()
        let message = fed.message(to: "ann", from: "carol")
        fed.write(.block(by: "ann", "bob"))
        for _ in 0..<10_001 { fed.message(to: "ann", from: "bob") }
        #expect(fed.state.conversations.unreadState(for: "ann").unread == 1)
        let index = BlogIndex()
        index.adopt(fed.state)
        #expect(index.conversations(of: "ann", StatusPage()).map(\.last) == [message])
    }
}

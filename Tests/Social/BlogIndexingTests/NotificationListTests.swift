@testable import BlogIndexing
import BlogModel
import ByteCoding
import TestIDs
import Testing
import TupleSpace

@Suite("A user's list of notifications")
struct NotificationListTests {
    private struct Entry: Equatable {
        var id: UInt64
        var from: Int32
    }

    @Test("keeps the newest ones and few others, in whatever order they arrive", arguments: [false, true])
    func limit(isReversed: Bool) {
        let state = BlogIndex.State()
        let person = state.people.register("ann")
        let (limit, ids) = (BlogLimits.notifications, Array(1...UInt64(3 * BlogLimits.notifications)))
        for id in isReversed ? ids.reversed() : ids {
            let sender = state.people.register(AccountName("fan\(id % 50)"))
            state.notifier.notify(
                person, .init(id: NotificationID(rawValue: id), kind: .favourite, from: sender, post: 1, pollEnd: nil))
        }
        #expect(state.people[person].notifications.suffix(limit).map(\.id.rawValue) == Array(ids.suffix(limit)))
        #expect(state.people[person].notifications.count <= limit * 17 / 16)
    }

    @Test("matches a sorted model through random insertions and removals", arguments: UInt64(1)...4)
    func compared(seed: UInt64) {
        var (random, list, model) = (SplitMix(seed: seed), NotificationList(), [Entry]())
        let limit = 40
        for step in 0..<5_000 {
            // Most are newer than all others.
            let id =
                Int.random(in: 0..<4, using: &random) > 0 ? UInt64(step) : .random(in: 0...UInt64(step), using: &random)
            if Int.random(in: 0..<10, using: &random) > 1 {
                let isNew =
                    list.insert(
                        .init(
                            id: NotificationID(rawValue: id), kind: .favourite, from: PersonID(index: step),
                            post: TupleID(id), pollEnd: nil)) != nil
                #expect(isNew == !model.contains { $0.id == id })
                if isNew { model.insert(Entry(id: id, from: Int32(step)), at: model.count { $0.id < id }) }
                let gone = model.count > limit ? model.indices.filter { _ in Bool.random(using: &random) } : []
                list.shorten(removing: gone)
                for position in gone.reversed() { model.remove(at: position) }
            } else if let gone = model.indices.randomElement(using: &random) {
                #expect(list.position(of: NotificationID(rawValue: model[gone].id)) == gone)
                list.remove(at: gone)
                model.remove(at: gone)
            }
            #expect(list.count == model.count)
            if step.isMultiple(of: 50) {
                #expect(list.map { Entry(id: $0.id.rawValue, from: $0.from.rawValue) } == model)
            }
        }
    }
}

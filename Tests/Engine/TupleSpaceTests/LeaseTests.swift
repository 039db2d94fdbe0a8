import ByteCoding
import Testing

@testable import TupleSpace

@Suite("Leases, and tuples by their ids")
struct LeaseTests {
    private func write(
        _ harness: inout Harness, _ sequence: UInt64, _ value: Value, lease: UInt64, in space: String = "s"
    ) -> TupleID {
        let answers = harness.apply(
            1, sequence, .writeLeased(space: space, tuple: Tuple([value]), leaseMilliseconds: lease))
        guard case .written(let id, _)? = answers.last?.reply else { return TupleID(0) }
        return id
    }

    private func count(_ harness: Harness) -> Reply {
        harness.machine.answer(.count(space: "s", template: Template([.any])))
    }

    @Test("Renewing restarts, ends or removes a lease, and finds nothing in another space")
    func renewing() {
        var harness = Harness(sessions: 1)
        let id = write(&harness, 1, .int(1), lease: 500)
        harness.leaseTime += 400
        #expect(harness.apply(1, 2, .renew(space: "s", id: id, lease: .milliseconds(300)))[0].reply == .done)
        #expect(harness.machine.nextDeadline == harness.leaseTime + 300)
        #expect(harness.apply(1, 3, .renew(space: "t", id: id, lease: .milliseconds(300)))[0].reply == .noMatch)
        #expect(harness.apply(1, 4, .renew(space: "s", id: id, lease: .forever))[0].reply == .done)
        #expect(harness.machine.nextDeadline == nil)
        #expect(harness.apply(1, 5, .renew(space: "s", id: id, lease: .milliseconds(7)))[0].reply == .done)
        #expect(harness.machine.nextDeadline == harness.leaseTime + 7)
        #expect(harness.apply(1, 6, .renew(space: "s", id: id, lease: .none))[0].reply == .done)
        #expect(count(harness) == .count(0))
        let tooLong = harness.apply(
            1, 7, .renew(space: "s", id: id, lease: .milliseconds(Limits.leaseMilliseconds + 1)))
        guard case .failed(let failure) = tooLong[0].reply else { return #expect(Bool(false)) }
        #expect(failure.message.contains("\(Limits.leaseMilliseconds)"))
    }

    @Test("One entry expires a limited number of leases and the next the rest; overdue ones cannot be renewed")
    func manyAtOnce() {
        var harness = Harness(sessions: 1)
        let total = Limits.expiriesPerEntry + 10
        var last = TupleID(0)
        for i in 0..<total {
            last = write(&harness, UInt64(i + 1), .int(Int64(i)), lease: 100)
            harness.apply(1, UInt64(total + i + 1), .acknowledge, below: UInt64(i + 2))
        }
        harness.leaseTime += 200
        harness.add(1, UInt64(3 * total), .renew(space: "s", id: last, lease: .forever))
        #expect(harness.commit()[0].reply == .noMatch)
        #expect(count(harness) == .count(10))
        harness.commit()
        #expect(count(harness) == .count(0))
    }

    @Test("Take-all is limited in bytes, and by the session's unacknowledged replies")
    func takeAllBytes() {
        var harness = Harness(sessions: 1)
        var sequence: UInt64 = 0
        let value = Value.bytes([UInt8](repeating: 1, count: 300_000))
        for _ in 0..<80 {
            sequence += 1
            harness.apply(1, sequence, .write(value, in: "s"))
        }
        var taken = 0
        var failure: Failure?
        while failure == nil, taken < 80 {
            sequence += 1
            let page = Page(limit: 1_000)
            let answers = harness.apply(1, sequence, .takeAll(space: "s", template: Template([.any]), page: page))
            switch answers[0].reply {
            case .tuples(let tuples, let more):
                #expect(tuples.count == 3 && more)
                taken += tuples.count
            case .failed(let refused): failure = refused
            default: break
            }
        }
        #expect(failure?.code == .sessionWindowFull && taken == 57)
        // Acknowledged replies are no longer kept.
        let answers = harness.apply(
            1, sequence + 1, .takeAll(space: "s", template: Template([.any]), page: Page(limit: 1_000)), below: sequence
        )
        guard case .tuples(let tuples, _) = answers[0].reply else { return #expect(Bool(false)) }
        #expect(tuples.count == 3)
    }
}

@Suite("The store of records")
struct SlabStoreTests {
    /// Small ones and big ones side by side, in one another's places, with trailers and without.
    @Test("returns each stored tuple unchanged, however often it was rewritten", arguments: 0..<8 as Range<UInt64>)
    func rewriting(seed: UInt64) {
        var random = SplitMix(seed: seed)
        var store = SlabStore()
        var model: [UInt64: (bytes: [UInt8], trailer: UInt64?, owner: UInt64)] = [:]
        var nextID: UInt64 = 1
        func bytes() -> [UInt8] {
            let size =
                random.chance(5) ? random.below(1 << 20) : random.chance(20) ? random.below(40_000) : random.below(200)
            return [UInt8](repeating: UInt8(truncatingIfNeeded: random.below(256)), count: size)
        }
        for step in 0..<1_000 {
            let trailer: UInt64? = random.chance(40) ? UInt64(random.below(1_000_000)) : nil
            let owner = random.chance(50) ? UInt64(random.below(1_000_000)) : 0
            switch random.below(10) {
            case 0..<4:
                let new = bytes()
                new.withUnsafeBytes { store.append(nextID, label: 3, $0, trailer: trailer, owner: owner) }
                model[nextID] = (new, trailer, owner)
                nextID += 1
            case 4..<8:
                guard let id = model.keys.sorted().randomElement(using: &random), let place = store.place(of: id) else {
                    continue
                }
                let new = bytes()
                store.rewrite(place, new, trailer: trailer, owner: owner)
                model[id] = (new, trailer, owner)
            default:
                guard let id = model.keys.sorted().randomElement(using: &random), let place = store.place(of: id) else {
                    continue
                }
                store.remove(place)
                model[id] = nil
            }
            guard step % 125 == 0 else { continue }
            #expect(store.count == model.count)
            var seen: [UInt64] = []
            store.forEach { record in
                seen.append(record.id)
                #expect(record.label == 3 && !record.isHeld)
                let known = model[record.id]
                #expect(known?.trailer == record.trailer && known?.owner == record.owner)
                #expect(known?.bytes == [UInt8](record.bytes))
                return true
            }
            #expect(seen == model.keys.sorted())
            for id in seen {
                guard let place = store.place(of: id) else {
                    Issue.record("\(id) is not found")
                    continue
                }
                #expect(store.trailer(place) == model[id]?.trailer && store.owner(place) == model[id]?.owner)
                #expect(store.withBytes(place) { [UInt8]($0) } == model[id]?.bytes)
            }
        }
    }
}

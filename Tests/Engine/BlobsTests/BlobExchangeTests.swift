import Raft
import Simulation
import Testing

@testable import Blobs

@Suite("Blobs between servers")
struct BlobExchangeTests {
    private let content = bytes(300_000)
    private var id: BlobID { BlobID(of: content) }

    private func settings(_ mutations: BlobMutations = []) -> BlobSettings {
        var settings = BlobSettings()
        settings.mutations = mutations
        return settings
    }

    @Test("Adding a blob succeeds once a majority of disks has it, and the other disks get it soon")
    func added() {
        let world = BlobWorld(3)
        world.crash(2)
        let request = world.add(content, at: 0)
        #expect(world.outcomes[request] == nil)
        world.wait(milliseconds: 500) { world.outcomes[request] != nil }
        #expect(world.outcomes[request] == .success(true))
        world.crash(0, .everything)
        world.crash(1, .everything)
        #expect(world.has(id, at: 0) && world.has(id, at: 1))
        world.log = [.added(id)]
        for place in 0..<3 { world.start(place) }
        #expect(world.wait(milliseconds: 2_000) { world.has(id, at: 2) })
    }

    private func figures(_ world: BlobWorld, _ place: Int) -> BlobExchange.Figures {
        world.servers[place].keeper?.figures ?? BlobExchange.Figures()
    }

    @Test("A missing blob stops counting as owed while its holders are down, and is fetched when one returns")
    func owed() {
        let world = BlobWorld(3)
        world.crash(1)
        _ = world.add(content, at: 0)
        world.wait(milliseconds: 500)
        world.log = [.added(id)]
        world.crash(2)
        world.crash(0)
        world.start(1, knowing: 1)
        world.wait(milliseconds: 8_000)
        #expect(figures(world, 1).owed == 1)
        #expect(world.wait(milliseconds: 10_000) { figures(world, 1).owed == 0 }, "dead servers keep nobody unready")
        #expect(figures(world, 1).lost == 0)
        world.bytesPerSecond = 100_000
        world.start(2, knowing: 1)
        #expect(world.wait(milliseconds: 1_500) { figures(world, 1).owed == 1 })
        #expect(world.wait(milliseconds: 10_000) { figures(world, 1).owed == 0 } && world.has(id, at: 1))
    }

    @Test("A blob that no server has is counted as lost, and keeps no server unready")
    func lostEverywhere() {
        let world = BlobWorld(3)
        world.log = [.added(id)]
        world.wait(milliseconds: 500)
        for place in 0..<3 { #expect(figures(world, place).lost == 1 && figures(world, place).owed == 0) }
    }

    @Test("Without a majority, adding a blob fails with that reason")
    func noMajority() {
        for mutations in [[], BlobMutations.addedAlone] {
            let world = BlobWorld(3, settings: settings(mutations))
            world.crash(1)
            world.crash(2)
            let request = world.add(content, at: 0)
            world.wait(milliseconds: 9_000)
            #expect((world.outcomes[request] == nil) == mutations.isEmpty)
            world.wait(milliseconds: 2_000)
            guard mutations.isEmpty else { continue }
            #expect(world.outcomes[request] == .failure(.noMajority(has: 1, of: 3)))
        }
    }

    @Test("A late reply to an earlier offer does not count for the current one")
    func lateAnswer() {
        for mutations in [[], BlobMutations.lateAnswersCount] {
            var exchange = BlobExchange(
                own: NodeID(1), settings: settings(mutations), now: .zero, seed: 1)
            var members = BlobMembers()
            (members.others, members.voters) = ([NodeID(2), NodeID(3)], [NodeID(1), NodeID(2), NodeID(3)])
            members.isOpen = true
            exchange.update(members)
            exchange.add(id, for: 1)
            exchange.effects = []
            exchange.receive(BlobMessage(id, .stored(number: 4_711)), from: NodeID(2), isStored: true)
            #expect(exchange.effects.isEmpty == mutations.isEmpty)
        }
    }

    @Test("In a joint configuration, a blob needs a majority of the old voters and of the new ones")
    func joint() {
        var members = BlobMembers()
        (members.voters, members.outgoingVoters) = ([1, 2, 3].map { NodeID($0) }, [3, 4, 5].map { NodeID($0) })
        #expect(!members.isMajority([NodeID(1), NodeID(2)]) && !members.isMajority([NodeID(4), NodeID(5)]))
        #expect(members.isMajority([NodeID(1), NodeID(3), NodeID(4)]))
        #expect(!BlobMembers().isMajority([NodeID(1)]), "a server without a configuration decides nothing")
        #expect(!BlobMembers(Configuration(members: []), own: NodeID(1), isOpen: true).isOpen)
    }

    @Test("A missing blob is fetched from another server, even if any one server is lost")
    func found() {
        let world = BlobWorld(3)
        world.crash(2)
        _ = world.add(content, at: 0)
        world.wait(milliseconds: 500) { world.has(id, at: 1) }
        world.start(2)
        world.crash(1)
        let request = world.find(id, at: 2)
        #expect(world.wait(milliseconds: 5_000) { world.outcomes[request] != nil })
        #expect(world.outcomes[request] == .success(true) && world.has(id, at: 2))
        let nowhere = world.find(BlobID(of: [1]), at: 2)
        #expect(world.wait(milliseconds: 5_000) { world.outcomes[nowhere] != nil })
        #expect(world.outcomes[nowhere] == .success(false))
    }

    @Test("A blob gets through a link of 56 kbit/s, and hardly anything is sent twice")
    func slow() {
        let world = BlobWorld(3)
        world.bytesPerSecond = 7_000
        let request = world.add(content, at: 0)
        #expect(world.wait(milliseconds: 60_000) { world.outcomes[request] != nil })
        #expect(world.outcomes[request] == .success(true))
        // Both others get it.
        #expect(world.bytesSent < 700_000)
    }

    @Test("A transfer completes even if the link becomes slow in the middle")
    func slower() {
        let world = BlobWorld(2)
        world.bytesPerSecond = 1_000_000
        let large = bytes(1_000_000)
        let request = world.add(large, at: 0)
        world.wait(milliseconds: 200)
        world.bytesPerSecond = 100_000
        #expect(world.wait(milliseconds: 30_000) { world.outcomes[request] != nil })
        #expect(world.outcomes[request] == .success(true))
        #expect(world.bytesSent < 1_400_000)
    }

    @Test("A server with a new disk fetches all referenced blobs, and no others")
    func newDisk() {
        let world = BlobWorld(3)
        let contents = (1...20).map { bytes(1_000 * Int($0), $0) }
        for content in contents { _ = world.add(content, at: 0) }
        world.wait(milliseconds: 1_000)
        world.log = contents.dropLast().map { .added(BlobID(of: $0)) }
        world.wipe(1)
        #expect(
            world.wait(milliseconds: 20_000) { contents.dropLast().allSatisfy { world.has(BlobID(of: $0), at: 1) } })
        #expect(!world.has(BlobID(of: contents[19]), at: 1))
        #expect(world.servers[1].keeper?.figures.missing == 0 && world.servers[1].keeper?.figures.fetched == 19)
    }

    @Test("Every server knows how many blobs each server lacks, not counting blobs that no server has")
    func lacking() {
        let world = BlobWorld(3)
        _ = world.add(content, at: 0)
        world.wait(milliseconds: 1_000)
        world.log = [.added(id), .added(BlobID(of: [1]))]
        world.wipe(1)
        world.servers[1].files.setCapacity(0)
        let ids = world.servers.map(\.id)
        func known(at place: Int) -> [UInt64?] { ids.map { world.servers[place].keeper?.figures.lacking[$0] } }
        #expect(world.wait(milliseconds: 10_000) { (0..<3).allSatisfy { known(at: $0) == [0, 1, 0] } })
        world.servers[1].files.setCapacity(.max)
        #expect(world.wait(milliseconds: 70_000) { (0..<3).allSatisfy { known(at: $0) == [0, 0, 0] } })
        world.crash(1)
        world.wait(milliseconds: 6_000)
        #expect(known(at: 0) == [0, nil, 0], "who says nothing may lack anything by now")
    }

    @Test("An unreferenced blob is removed after two hours, unless it was added again")
    func unreferred() {
        for mutations in [[], BlobMutations.addingRenewsNothing] {
            let world = BlobWorld(3, settings: settings(mutations))
            _ = world.add(content, at: 0)
            world.wait(milliseconds: 500)
            world.wait(milliseconds: 7_000_000, by: 10_000)
            #expect((0..<3).allSatisfy { world.has(id, at: $0) })
            let again = world.add(content, at: 1)
            world.wait(milliseconds: 500)
            #expect(world.outcomes[again] == .success(true))
            world.wait(milliseconds: 1_000_000, by: 10_000)
            #expect((0..<3).allSatisfy { world.has(id, at: $0) } == mutations.isEmpty)
            world.wait(milliseconds: 7_000_000, by: 10_000)
            #expect((0..<3).allSatisfy { !world.has(id, at: $0) })
        }
    }

    @Test("A server whose references are hours out of date deletes no blob")
    func behind() {
        for mutations in [[], BlobMutations.deletesWhileBehind] {
            let world = BlobWorld(3, settings: settings(mutations))
            _ = world.add(content, at: 0)
            world.wait(milliseconds: 500)
            world.servers[1].isBehind = true
            world.log = [.added(id)]
            world.wait(milliseconds: 20_000_000, by: 10_000)
            #expect(world.has(id, at: 1) == mutations.isEmpty)
            #expect(world.has(id, at: 0) && world.has(id, at: 2))
        }
    }

    @Test("Damage is never copied, and the damaged file is replaced")
    func damage() throws {
        for mutations in [[], BlobMutations.hashNotChecked] {
            let world = BlobWorld(2, settings: settings(mutations))
            _ = world.add(content, at: 0)
            world.wait(milliseconds: 500)
            #expect(world.servers[0].files.rot("blobs/\(id.description.prefix(2))/\(id)", at: 1_000))
            #expect(!world.has(id, at: 0))
            world.log = [.added(id)]
            world.servers[1].files = SimulatedFileSystem(seed: 9)
            world.crash(1)
            world.start(1)
            world.wait(milliseconds: 3_000)
            // The only copy that was left has rotted: it stays, but is not taken for what it was.
            #expect((world.content(of: id, at: 1) == nil) == mutations.isEmpty)
            #expect(world.isPresent(id, at: 0))
            guard mutations.isEmpty else { continue }
            // Adding the file again repairs both copies.
            let again = world.add(content, at: 1)
            #expect(world.wait(milliseconds: 5_000) { world.outcomes[again] == .success(true) })
            #expect(world.has(id, at: 0) && world.has(id, at: 1))
        }
    }

    @Test("Adding fails with the reason if the local disk or too many others are full, and succeeds once there is room")
    func full() {
        let world = BlobWorld(3)
        for place in 1...2 { world.servers[place].files.setCapacity(0) }
        let request = world.add(content, at: 0)
        #expect(world.wait(milliseconds: 2_000) { world.outcomes[request] != nil })
        #expect(world.outcomes[request] == .failure(.tooFewHaveRoom))
        let own = world.add(content, at: 1)
        #expect(world.outcomes[own] == .failure(.noRoomHere))
        world.servers[1].files.setCapacity(.max)
        let later = world.add(content, at: 0)
        #expect(world.wait(milliseconds: 3_000) { world.outcomes[later] == .success(true) })
    }

    @Test("Every server knows how much room the fullest disk has, also while that server is down")
    func room() {
        let world = BlobWorld(3)
        func least() -> [UInt64?] { world.servers.map { $0.keeper?.figures.rooms.values.min() } }
        world.servers[1].files.setCapacity(50_000)
        world.wait(milliseconds: 3_000)
        #expect(least() == [50_000, 50_000, 50_000])
        _ = world.add(bytes(20_000), at: 0)
        world.wait(milliseconds: 3_000)
        #expect(least().allSatisfy { $0.map { (25_000...30_000).contains($0) } ?? false }, "\(least())")
        world.crash(1)
        world.wait(milliseconds: 10_000)
        #expect(least()[0].map { $0 <= 30_000 } == true)
    }

    @Test("A server with a full disk does not fetch all missing blobs at once, and retries within a minute")
    func fullWhileMissing() {
        let world = BlobWorld(2)
        let contents = (UInt8(1)...20).map { bytes(10_000, $0) }
        for content in contents { _ = world.add(content, at: 0) }
        world.wait(milliseconds: 1_000)
        world.log = contents.map { .added(BlobID(of: $0)) }
        world.bytesPerSecond = 1_000_000
        world.wipe(1)
        world.servers[1].files.setCapacity(0)
        world.wait(milliseconds: 10_000)
        #expect((10_000..<50_000).contains(world.bytesSent))
        world.servers[1].files.setCapacity(.max)
        #expect(world.wait(milliseconds: 60_000) { contents.allSatisfy { world.has(BlobID(of: $0), at: 1) } })
    }

    @Test("A blob that no server had is requested ten times a second once it is due, even if nothing else happens")
    func again() {
        var exchange = BlobExchange(own: NodeID(1), now: .zero, seed: 1)
        var members = BlobMembers()
        (members.voters, members.isOpen) = ([NodeID(1)], true)
        exchange.update(members)
        exchange.lack((UInt8(1)...9).map { BlobID(of: [$0]) })
        /// - Returns: how many it gave up, as there is nobody to ask.
        func tried() -> Int {
            exchange.effects = []
            exchange.flush()
            return exchange.effects.count
        }
        while tried() > 0 {}
        var (time, count) = (MonotonicTime.zero.advanced(byMilliseconds: 60_000), 0)
        while time < .zero.advanced(byMilliseconds: 61_000) {
            exchange.advance(to: time, isCurrent: true)
            count += tried()
            time = exchange.nextTime
        }
        #expect(count == 9)
    }

    @Test("A copy that is lost before a majority has the blob does not count")
    func lostWhileAdded() {
        var exchange = BlobExchange(own: NodeID(1), now: .zero, seed: 1)
        var members = BlobMembers()
        (members.others, members.voters) = ([NodeID(2), NodeID(3)], [NodeID(1), NodeID(2), NodeID(3)])
        members.isOpen = true
        exchange.update(members)
        exchange.add(id, for: 1)
        let offers = exchange.effects.compactMap { effect -> UInt64? in
            if case .send(let message, to: _) = effect, case .offer(let number) = message.content {
                number
            } else {
                nil
            }
        }
        exchange.lost(id)
        exchange.effects = []
        exchange.receive(BlobMessage(id, .stored(number: offers[0])), from: NodeID(2), isStored: true)
        #expect(exchange.effects.isEmpty)
        exchange.receive(BlobMessage(id, .stored(number: offers[0])), from: NodeID(3), isStored: true)
        #expect(exchange.effects == [.conclude(request: 1, .success(true))])
    }

    @Test("No blob messages are sent while a member's release does not support blobs")
    func notOpen() {
        var exchange = BlobExchange(own: NodeID(1), now: .zero, seed: 1)
        var members = BlobMembers()
        (members.others, members.voters) = ([NodeID(2)], [NodeID(1), NodeID(2)])
        exchange.update(members)
        exchange.lack([id])
        exchange.add(BlobID(of: [1]), for: 1)
        exchange.find(id, for: 2)
        exchange.flush()
        #expect(
            exchange.effects == [
                .conclude(request: 1, .failure(.notOpen)), .conclude(request: 2, .success(false)),
            ])
    }

    @Test("At most 512 KiB are in flight from a server, and waiting readers are served before background fetches")
    func window() {
        var exchange = BlobExchange(own: NodeID(1), now: .zero, seed: 1)
        var members = BlobMembers()
        (members.others, members.voters, members.isOpen) = ([NodeID(2)], [NodeID(1), NodeID(2)], true)
        exchange.update(members)
        let quiet = (UInt8(1)...9).map { BlobID(of: [$0]) }
        exchange.lack(quiet)
        exchange.flush()
        #expect(exchange.effects.count == 2, "what is only missing comes a few at a time")
        exchange.effects = []
        for number in UInt8(10)...20 { exchange.find(BlobID(of: [number]), for: UInt64(number)) }
        exchange.flush()
        #expect(exchange.effects.count == 2)
        #expect(
            exchange.effects.first
                == .send(BlobMessage(BlobID(of: [10]), .want(offset: 0, count: 1 << 14)), to: NodeID(2)))
    }
}

extension BlobExchange {
    /// Learns all references, and finds none of the blobs.
    fileprivate mutating func lack(_ blobs: [BlobID]) {
        refer(to: BlobSet(blobs)) { _ in nil }
        for folder in doubtful.keys.sorted() { compare(folder, stored: []) }
    }
}

import ByteCoding
import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Feature levels")
struct FeatureLevelTests {
    private static let template = Template([.any])
    private static let folding = TupleSpace.Operation.setPolicy(
        space: "s", Policy(read: Rule([[.exists(space: "rights", [.folded(0)])]])))
    private static let reserve = TupleSpace.Operation.reserve(
        space: "s", template: template, timeout: .none, reservationMilliseconds: 5_000)

    /// By the level that they need, as an operator asks for them.
    private static let operations: [UInt32: [TupleSpace.Operation]] = [
        FeatureLevels.released: [
            write(1), .statement(Transaction([.init(.always)])), .keyed(key: "r", digest: [], reserve),
            .take(space: "s", template: Template([.regex("a")]), timeout: .none, holds: false),
            .setPolicy(space: "s", nil),
        ],
        FeatureLevels.shares: [folding, .keyed(key: "k", digest: [], folding)],
        FeatureLevels.dropsHeld: [
            .dropHeld(space: "s", before: TupleID(1)),
            .keyed(key: "d", digest: [], .dropHeld(space: "s", before: TupleID(1))),
        ],
        FeatureLevels.dropsHidden: [.dropHidden(user: "ann"), .job(JobRequest(.pause, queue: "q"))],
        FeatureLevels.queues: [
            .statement(Transaction([.init(.hold(space: "s", .init([.plain(.any)])))])),
            .releaseLater(sequence: 1, milliseconds: 5),
        ],
    ]

    /// The number of commands of session 0 in an entry.
    private func commandsOfTheLeader(_ entry: Entry) -> Int {
        guard entry.kind == .command else { return 0 }
        var count = 0
        var rest = entry.payload.dropFirst(17)
        while rest.count > 12 {
            if rest.dropFirst(4).prefix(8).allSatisfy({ $0 == 0 }) { count += 1 }
            rest = rest.dropFirst(4 + rest.prefix(4).reversed().reduce(0) { $0 << 8 | Int($1) })
        }
        return count
    }

    @Test("The program supports the highest feature level")
    func highest() { #expect(Configuration.supportedFeatureLevel == FeatureLevels.highest) }

    private func levels(_ world: World) -> [UInt32] { world.servers.map(\.replica.machine.featureLevel) }

    @Test(
        "Every server refuses a new command while an older program may be running, and accepts it afterwards",
        arguments: [FeatureLevels.released, FeatureLevels.highest])
    func refused(level: UInt32) {
        var world = World(3, featureLevel: level) { $0.raft.supportedFeatureLevel = level }
        let leader = world.elect()
        let follower = world.followers[0]
        world.open(follower)
        var sequence: UInt64 = 0
        for (needed, operations) in Self.operations {
            for operation in operations {
                for server in [leader, follower] {
                    sequence += 1
                    let token = world.command(server, operation, sequence, caller: "!")
                    world.settle()
                    #expect((world.failure(server, token) == .unsupported) == (level < needed), "\(operation)")
                    #expect(world.replyCount(server, token) == 1)
                    guard level < needed, case .failed(let failure)? = world.reply(server, token) else { continue }
                    #expect(failure.message.contains("feature level \(needed), and the cluster is at \(level)"))
                }
            }
        }
        // Commands that both versions know still work.
        let token = world.command(follower, write(5), 100)
        world.settle()
        #expect(world.written(follower, token) != nil)
    }

    @Test("A new cluster accepts all commands of the first release, even if one server was never heard")
    func neverHeard() {
        var world = World(3, featureLevel: 1)
        world.crash(0)
        let leader = world.elect()
        world.open(leader)
        for (needed, operations) in Self.operations {
            for (number, operation) in operations.enumerated() {
                let token = world.command(leader, operation, UInt64(needed) * 100 + UInt64(number), caller: "!")
                world.settle()
                #expect((world.failure(leader, token) == .unsupported) == (needed > FeatureLevels.released))
            }
        }
        // A leader of the first release would refuse some of them at level 1, though they are in its log.
        #expect(world.servers[leader].replica.featureLevel == FeatureLevels.released)
        #expect(levels(world) == [0, FeatureLevels.released, FeatureLevels.released])
    }

    @Test("A first-release leader's refusal at level 1 is reported as unsupported for newer commands, else as busy")
    func refusedByOlderLeader() {
        var world = World(3, featureLevel: 1) { $0.raft.supportedFeatureLevel = 1 }
        let leader = world.elect()
        let follower = world.followers[0]
        world.open(follower)
        let operations: [(TupleSpace.Operation, Failure.Code)] = [
            (write(1), .busy), (take(), .busy), (.keyed(key: "w", digest: [], write(1)), .busy),
            (Self.reserve, .unsupported), (.keyed(key: "r", digest: [], Self.reserve), .unsupported),
            (.statement(Transaction([.init(.always)])), .unsupported),
            (.take(space: "s", template: Template([.regex("a")]), timeout: .none, holds: false), .unsupported),
        ]
        for (sequence, (operation, code)) in operations.enumerated() {
            let key = CommandKey(session: SessionID(1), sequence: UInt64(sequence + 1))
            let token = world.command(follower, operation, key.sequence)
            world.network = []
            var writer = ByteWriter()
            PeerMessage.refused([key]).encode(into: &writer)
            world.deliver(
                .init(from: NodeID(UInt64(leader + 1)), to: NodeID(UInt64(follower + 1)), bytes: writer.take()))
            #expect(world.failure(follower, token) == code, "\(operation)")
        }
    }

    @Test(
        "When the last old release is gone, the level rises in all state machines, and new commands are accepted"
    )
    func upgrade() {
        let (old, new) = (FeatureLevels.released, FeatureLevels.highest)
        var world = World(3, featureLevel: old) { $0.raft.supportedFeatureLevel = old }
        world.elect()
        world.settings.raft.supportedFeatureLevel = new
        world.open(0)
        for server in world.servers.indices {
            world.elect()
            let token = world.command(server, Self.folding, UInt64(1 + server), caller: "!")
            world.settle()
            #expect(world.failure(server, token) == .unsupported)
            world.crash(server)
            world.run(milliseconds: 1_500)
            world.restart(server)
        }
        world.elect()
        world.run(milliseconds: 2_000)
        #expect(world.servers.allSatisfy { $0.replica.featureLevel == new })
        let token = world.command(world.followers[0], Self.folding, 10, caller: "!")
        world.settle()
        #expect(world.reply(world.followers[0], token) == .done)
        #expect(levels(world) == [new, new, new])
    }

    @Test("Every state machine learns the feature level once, with the first command")
    func told() {
        var world = World(3)
        let leader = world.elect()
        #expect(levels(world) == [0, 0, 0])
        world.open(leader)
        #expect(levels(world) == [UInt32](repeating: FeatureLevels.highest, count: 3))
        world.command(leader, write(1), 1)
        world.settle()
        #expect(world.servers[leader].entries.map(commandsOfTheLeader).reduce(0, +) == 1)
    }

    @Test(
        "The limit on a session's stored replies applies from the entry that raises the feature level"
    )
    func keptReplies() {
        let big = TupleSpace.Operation.write(
            space: "s", tuple: Tuple([.bytes([UInt8](repeating: 1, count: 1_048_550))]))
        var world = World(1, featureLevel: 1) { $0.raft.supportedFeatureLevel = 1 }
        world.elect()
        for session: UInt64 in [1, 2] { world.open(0, session: session) }
        func keep(_ sequence: UInt64) -> Failure.Code? {
            world.command(0, big, session: 2, sequence, acknowledged: sequence)
            world.settle()
            let take = TupleSpace.Operation.take(space: "s", template: Self.template, timeout: .none, holds: false)
            let token = world.command(0, take, sequence)
            world.settle()
            return world.failure(0, token)
        }
        for sequence in 1...18 as ClosedRange<UInt64> { #expect(keep(sequence) == nil) }
        world.settings.raft.supportedFeatureLevel = FeatureLevels.highest
        world.crash(0)
        world.restart(0)
        world.elect()
        world.run(milliseconds: 1_000)
        #expect(world.servers[0].replica.featureLevel == FeatureLevels.highest)
        // The first entry, a write's, tells the level.
        #expect(keep(19) == .sessionWindowFull)
        #expect(levels(world) == [FeatureLevels.highest])
        let token = world.command(0, .acknowledge, 100, acknowledged: 19)
        world.settle()
        #expect(world.reply(0, token) == .done)
        #expect(keep(20) == nil)
    }
}

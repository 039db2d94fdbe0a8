import Raft
import Testing
import TupleSpace

@testable import Replica

@Suite("Members that are restored from an older copy")
struct OlderCopyTests {
    /// Ten tuples were written while one of three was away; then one of the two that have them is put back from a copy of before, and is down.
    private func begin() -> (world: World, leader: Int, forgetful: Int, away: Int) {
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        world.run(milliseconds: 600)
        let (forgetful, away) = (world.followers[0], world.followers[1])
        let copy = world.servers[forgetful]
        world.crash(away)
        for number in 1...10 as ClosedRange<UInt64> {
            let token = world.command(leader, write(Int64(number)), number)
            world.settle()
            #expect(world.written(leader, token) != nil)
        }
        world.crash(forgetful)
        world.putBack(forgetful, to: copy)
        return (world, leader, forgetful, away)
    }

    @Test("A restored member learns that it lost entries and does not vote until it is repaired; nothing is lost")
    func isRepaired() {
        var (world, leader, forgetful, away) = begin()
        world.run(milliseconds: 1_000)
        #expect(world.leader == nil)
        world.restart(forgetful)
        world.run(milliseconds: 3_000)
        #expect(world.leader == nil && !world.servers[forgetful].replica.mayVote)
        #expect(world.servers[forgetful].notices.contains { if case .forgot = $0 { true } else { false } })
        let told = world.servers[leader].notices.filter { if case .peerForgot = $0 { true } else { false } }
        #expect(told.count == 1, "however often it is reminded")
        world.restart(away)
        world.run(milliseconds: 20_000, step: 20)
        #expect(world.servers.allSatisfy { $0.replica.mayVote && $0.replica.machine.tupleCount == 10 })
    }

    @Test("A status that arrives after newer messages does not make a healthy member damaged")
    func lateStatus() throws {
        final class Box { var letter: World.Letter? }
        var world = World(3)
        let leader = world.elect()
        world.open(leader)
        let (follower, box) = (world.servers[world.followers[0]].replica.id, Box())
        let leaderID = world.servers[leader].replica.id
        world.loses = { letter in
            if case .status? = letter.message, letter.from == follower, letter.to == leaderID { box.letter = letter }
            return false
        }
        world.run(milliseconds: 600)
        let late = try #require(box.letter)
        world.command(leader, write(1), 1)
        world.run(milliseconds: 600)
        world.deliver(late)
        world.settle()
        #expect(!world.servers[leader].notices.contains { if case .peerForgot = $0 { true } else { false } })
        #expect(world.servers.allSatisfy { $0.replica.mayVote })
    }

    @Test(
        "A member that installs a snapshot is not called damaged", arguments: [5, Configuration.supportedFeatureLevel])
    func installing(level: UInt32) throws {
        var world = World(3, featureLevel: level) { $0.raft.supportedFeatureLevel = level }
        let leader = world.elect()
        world.open(leader)
        world.run(milliseconds: 600)
        let (follower, commit) = (world.servers[world.followers[0]].replica, world.servers[leader].replica.raft.commit)
        world.milliseconds += 1
        // Until the snapshot is durable, only the entries that the member knew to be committed count as its log.
        let status = PeerStatus(
            role: .follower, term: follower.raft.term, commit: commit, applied: .zero, last: commit.previous,
            checkpoint: .zero, digest: 0, sentAt: world.now.nanoseconds, echo: world.now.nanoseconds, echoHeld: 0,
            version: "")
        world.pass(leader) { $0.receive(status, from: follower.id) }
        #expect(!world.servers[leader].notices.contains { if case .peerForgot = $0 { true } else { false } })
    }

    @Test("A server that returns too late with the lost entries reports the loss, and follows the others")
    func tooLate() {
        var (world, leader, forgetful, away) = begin()
        world.crash(leader)
        world.restart(forgetful)
        world.restart(away)
        world.elect()
        world.run(milliseconds: 500)
        world.restart(leader)
        world.run(milliseconds: 2_000)
        let lost = world.servers[leader].notices.compactMap { notice -> Int? in
            if case .lost(let from, let through) = notice { through - from + 1 } else { nil }
        }
        // That the last one was committed the leader had not written down yet.
        #expect(lost.count == 1 && lost.allSatisfy { $0 >= 9 }, "\(lost)")
        #expect(world.servers.allSatisfy { $0.replica.machine.tupleCount == 0 && $0.fatal == nil })
    }

    @Test("A server stops if it has applied entries that the others have lost")
    func stateOfBefore() {
        var (world, leader, forgetful, away) = begin()
        world.isolate(leader)
        world.restart(forgetful)
        world.restart(away)
        world.run(milliseconds: 3_000)
        #expect(world.servers[leader].fatal == nil && world.leader != nil && world.leader != leader)
        world.heal()
        world.run(milliseconds: 1_000)
        #expect(world.servers[leader].fatal?.contains("lost") ?? false)
        #expect(world.servers[forgetful].fatal == nil && world.servers[away].fatal == nil)
    }
}

@Suite("A process that was paused")
struct StandstillTests {
    @Test("handles received messages before it checks its peers' timeouts, but never delays that check for long")
    func grace() {
        var standstill = Standstill()
        var last = MonotonicTime(nanoseconds: 1_000_000_000)
        func pass(after milliseconds: UInt64) -> Bool {
            let now = last.advanced(byMilliseconds: milliseconds)
            defer { last = now }
            return standstill.pass(at: now, after: last)
        }
        #expect([5, 5, 50].map(pass) == [false, false, false])
        #expect([400, 5, 5, 10, 5].map(pass) == [true, true, true, false, false])
        #expect([80, 80, 80, 80].map(pass) == [true, false, true, false])
    }
}

import Raft
import Replica
import WriteAheadLog

/// Replaces disks with older copies of themselves, as happens when machines are restored from a backup.
extension SimulatedCluster {
    /// Keeps a copy of a server's disk as it is now.
    package func copyDisk(_ number: Int) {
        let server = servers[number]
        server.copy = (server.files.contents, server.durable)
    }

    /// Stops a machine, and restores its disk from the copy.
    package func putBack(_ number: Int) {
        let server = servers[number]
        guard let copy = server.copy else { return }
        trace.fault(now, "\(name(server)) is put back from a copy that ends at \(copy.image.last)")
        crash(server, .nothing)
        server.lost.append(server.durable)
        server.owed = max(server.owed, min(server.durable.last, commit))
        server.hasEverLostData = true
        server.files.putBack(copy.disk)
        server.durable = copy.image
        // A copy from before the first election looks like the disk of a new cluster.
        if copy.image.hardState.term == .zero { server.shown = .zero }
        server.perhapsDurable = nil
        server.copy = nil
    }

    /// Copies one disk at a time, and restores it later, when the leader knows what the server has received since. Then no other fault happens until
    /// the server must have heard of it. A copy from before the server's last vote is dropped, because the candidate with that vote might ask again.
    func strikeBack(_ victim: SimulatedServer) {
        guard let server = servers.first(where: { $0.copy != nil }), let copy = server.copy?.image,
            copy.hardState == server.durable.hardState
        else {
            for server in servers { server.copy = nil }
            if victim.process != nil { copyDisk(victim.number) }
            return
        }
        guard let leader, leader != server.number, network.isWhole, mayLose(server),
            servers.allSatisfy({ $0.process != nil && !$0.isPaused && $0.stalledUntil <= now }),
            let match = status(leader)?.peers.first(where: { $0.id == server.id })?.match,
            min(match, commit) > copy.last
        else { return }
        for other in servers { other.interruption = nil }
        putBack(server.number)
        plan(.end(.down(server: server.number)), after: 20_000_000)
        quietUntil = now + 500_000_000
    }

    /// Checks a promise: as long as others know what a restored server had, it does not help to elect anybody before it has everything again.
    func checkOwed(_ message: Message, _ server: SimulatedServer) {
        guard server.durable.last < server.owed else { return }
        let votes =
            switch message.body {
            case .voteRequest: true
            case .voteResponse(let response): response.granted
            default: false
            }
        guard votes else { return }
        checker.report(
            "no vote before all is back",
            "\(name(server)) sends \(message.body.words) with entries to \(server.durable.last); it had \(server.owed)")
    }

    /// Does the shell's part: when a server has heard that its log was longer, it notes on its disk that it must not vote.
    func considerForgetting(_ server: SimulatedServer, _ process: ServerProcess) {
        guard server.process === process, !server.isDamaged, !process.replica.mayVote else { return }
        do throws(LogError) {
            try process.log.demandRepair("its peers remember more", term: process.replica.status.term)
            server.isDamaged = true
            trace.fault(now, "\(name(server)) has heard that it had more")
        } catch {
            // The server will hear it again.
            trace.note(now, "\(name(server)) cannot note that it had more: \(error)")
        }
    }
}

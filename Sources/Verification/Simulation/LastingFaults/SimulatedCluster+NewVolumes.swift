import Blobs
import Raft
import TupleSpace

/// Replaces all volumes in turn, as an orchestrator does: it knows nothing but whether the servers are ready.
extension SimulatedCluster {
    func checkNewVolumes() {
        awaitLeader()
        let (blobs, client) = (SimulatedBlobs(self), addScriptedClient())
        guard awaitReady(blobs) else { return }
        for _ in 0..<faultRandom.within(4...12) { upload(to: blobs, by: client) }
        blobs.bytesPerSecond = faultRandom.pick([20_000, 60_000, 200_000]) ?? 60_000
        let first = faultRandom.below(servers.count)
        for number in servers.indices.map({ (first + $0) % servers.count }) {
            guard replaceVolume(number, blobs) else { return }
            if let lost = blobs.references.first(where: { blobs.copies(of: $0.id) == 0 }) {
                return checker.report("ready means safe to go on", "no server has blob \(lost.id) any more")
            }
            if faultRandom.chance(percent: 50) { upload(to: blobs, by: client) }
            guard awaitReady(blobs) else { return }
        }
    }

    private func awaitReady(_ blobs: SimulatedBlobs) -> Bool {
        if blobs.run(upTo: 60_000, until: { servers.indices.allSatisfy(blobs.isReady) }) { return true }
        checker.report("a server with a new volume becomes ready", "not all servers are ready after a minute")
        return false
    }

    private func upload(to blobs: SimulatedBlobs, by client: SimulatedClient) {
        guard let server = faultRandom.pick(servers.indices.filter(blobs.isReady)) else { return }
        let content = (0..<faultRandom.within(1_000...40_000)).map { _ in UInt8(truncatingIfNeeded: faultRandom.next())
        }
        nextUnique += 1
        let request = UInt64(nextUnique)
        blobs.add(content, at: server, for: request)
        guard blobs.run(upTo: 60_000, until: { blobs.outcomes[request] != nil }),
            blobs.outcomes[request] == .success(true)
        else { return }
        let tuple = Tuple([.bytes(BlobID(of: content).bytes), .int(nextUnique)])
        let write = begin(.write(space: "media", tuple: tuple), by: client, at: server)
        if reply(to: write, of: client)?.isWritten == true { blobs.refer(to: BlobID(of: content)) }
    }

    /// The new server removes its predecessor and adds itself, as a listed server does.
    private func replaceVolume(_ number: Int, _ blobs: SimulatedBlobs) -> Bool {
        let former = id(number)
        trace.fault(now, "the volume of \(name(servers[number])) is replaced")
        crash(servers[number], .everything)
        // The other servers must have a leader before the checkers lose sight of the former disk.
        guard let leader = awaitLeader(), change([.remove(former)], at: leader) else {
            checker.report("a server with a new volume becomes ready", "its predecessor is not removed")
            return false
        }
        let member = startJoiner(number)
        blobs.wipe(number)
        if change([.add(member)], at: leader) { return true }
        checker.report("a server with a new volume becomes ready", "it is not added")
        return false
    }
}

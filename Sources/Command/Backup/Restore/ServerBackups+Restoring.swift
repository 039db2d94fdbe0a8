import Cluster
import ClusterStatus
import Glibc
import Localization
import Microblog
import Raft
import StarlingThreads
import TupleSpace
import WriteAheadLog

extension ServerBackups {
    func offers() async throws -> RestoreOffers {
        let staged = StagedRestore(data: data)
        defer { staged.removeScratch() }
        let search = OfferSearch(
            place: location, catalog: try await BackupCatalog(of: location), scratch: staged.scratchPath)
        return try await search.compare(search.ends()).offers
    }

    func restore(_ name: String, to goal: RestoreGoal) async throws {
        guard server.status.cluster.members.count == 1 else {
            throw CLIError(.failed, "a backup is restored to one new server: add the others afterwards")
        }
        let staged = StagedRestore(data: data)
        try staged.begin()
        defer { staged.removeScratch() }
        let search = RestoreSearch(
            place: location, scratch: staged.scratchPath, tell: { [log] in log.say($0) }, warn: warn)
        let found = try await search.find(name, goal)
        let missing = try await found.restorePictures(from: location, to: staged.workPath)
        if !missing.isEmpty { log.warn("the backup \(found.backup) lacks \(BackupPictures.count(missing.count))") }
        for sentence in found.reach.sentences { log.warn(sentence.description) }
        try await found.restore(
            to: staged.workPath, cluster: server.cluster,
            own: server.plan.own.member(id: NodeID(.random(in: 1 ... .max))),
            holder: "pid \(getpid()), a restore")
        try await blocking { () throws in try staged.complete() }
        log.say("the backup \(found.backup) is restored: the server starts again with it")
    }
}

import BlogIndexing
import BlogJobs
import BlogModel
import BlogStore
import Pictures
import TupleSpace

/// Gives up uploads that no server can convert any more, so that their authors are told. The server that accepted one may have left the cluster,
/// and the others may lack ffmpeg, HDR or memory.
///
/// No server knows what the others can convert. But one that could would begin at once, unless it is busy with another upload.
package struct StrandedUploads {
    let pictures: PictureService
    /// For each pending upload, the successive checks in which no server converted anything.
    private var idleChecks: [TupleID: Int] = [:]

    package init(pictures: PictureService) { self.pictures = pictures }

    /// Call this once a minute.
    package mutating func check(_: JobPermit) async {
        let pending = pictures.index.read { $0.media.conversions.map(\.id) }
        let log = pictures.database.log
        // An outage says nothing about the servers' abilities.
        let isIdle = await log.attempt(to: "look for conversions") { [self] in try await self.isIdle(pending) } == true
        idleChecks =
            isIdle ? Dictionary(uniqueKeysWithValues: pending.map { ($0, idleChecks[$0, default: 0] + 1) }) : [:]
        for (id, checks) in idleChecks where checks >= VideoLimits.strandedMinutes {
            await log.attempt(to: "give up a conversion") { [pictures] in
                try await pictures.changePending(id) { $0.files?.recording?.state = .failed(.noServer) }
            }
        }
    }

    private func isIdle(_ pending: [TupleID]) async throws -> Bool {
        for id in pending {
            // The linearizable read brings this server up to date, and fails without a leader.
            _ = try await pictures.stored(id, .linearizable)
            if try await Claim(.conversion(video: id), of: pictures.database).state() != .free { return false }
        }
        return true
    }
}

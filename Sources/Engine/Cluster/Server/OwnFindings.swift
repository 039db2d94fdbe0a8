import ClusterStatus
import Raft

/// The findings of the layers above about this server's health.
package struct OwnFindings: Sendable {
    /// See `CheckName.failure`.
    package var failedChecks: [String] = []
    /// The probe's own thread notes these, because the task that runs the checks may be stuck, too.
    package var failedProbes: [CheckName: String] = [:]
    package var disk: (freeBytes: UInt64, bytes: UInt64) = (0, 0)
    package var isLogBlocked = false
    package var pictureStoreProblem: PictureStoreProblem?
    package var name: NameReport?

    /// Puts the findings, and the report that follows from them, into a status.
    @discardableResult
    func enter(into status: inout ServerStatus) -> ServerReport {
        status.failedProbes = failedProbes
        // A disk that hangs explains why other parts do.
        let probes = [CheckName.diskResponds, .responds].compactMap { failedProbes[$0].map($0.failure) }
        status.cluster.problems = probes + failedChecks.filter { !probes.contains($0) }
        var report = ServerReport()
        report.heard = status.cluster.members.filter(\.isReachable).map(\.id)
        report.failedChecks = status.cluster.problems
        (report.freeDiskBytes, report.diskBytes) = disk
        report.peerCertificateExpires = status.certificateExpires
        (report.isLogBlocked, report.pictureStoreProblem) = (isLogBlocked, pictureStoreProblem)
        report.name = name
        if let own = status.cluster.members.firstIndex(where: { $0.id == status.node }) {
            status.cluster.members[own].report = report
        }
        return report
    }
}

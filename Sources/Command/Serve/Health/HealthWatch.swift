import Cluster
import ClusterStatus
import Gateways
import HTTPServer
import ObjectStorage
import Timeouts

/// Copies the server's failing checks and the site's conditions into the status, and logs when a condition changes.
///
/// The replica thread sends the status to commands and other servers, and must not wait for the microblog.
struct HealthWatch {
    let server: Server
    let gateway: GatewayServer
    let log: ServerLog

    /// Runs until the task is cancelled, which means that the server stops.
    func run() async {
        var isWell = false
        repeat {
            let problems = await gateway.failedChecks().map { "\($0.name): \($0.detail)" }
            // A server that reports no problem has reported its conditions, too. These can take a while.
            if !problems.isEmpty { server.note { $0.failedChecks = problems } }
            let conditions = await updateConditions()
            let store = (server.blobs as? ObjectStorage)?.condition.shown
            server.note {
                $0.failedChecks = problems
                ($0.isLogBlocked, $0.pictureStoreProblem) = (LogWriter.shared.isBlocked(), store)
            }
            isWell = problems.isEmpty && conditions.isEmpty
        } while await Task.pause(for: isWell ? .seconds(1) : .milliseconds(200))
        server.note { $0.failedChecks = [CheckName.notStopping.failure("this server is stopping")] }
    }

    private func updateConditions() async -> [SiteCondition] {
        let status = server.status
        let before = status.cluster.conditions
        var conditions: [SiteCondition] = []
        do {
            if let closure = try await gateway.closure() { conditions = [closure] }
        } catch {
            conditions = before.filter(\.closesSite)
        }
        if SiteCondition.isFull(status.memoryUse, of: status.memoryLimit, wasFull: before.contains(.memoryFull)) {
            conditions.append(.memoryFull)
        }
        if SiteCondition.isFull(status.diskUse, of: status.diskLimit, wasFull: before.contains(.postsFull)) {
            conditions.append(.postsFull)
        }
        for ended in before where !conditions.contains(ended) { log.say(ended.endText) }
        for begun in conditions where !before.contains(begun) { log.warn(begun.text) }
        server.note(conditions: conditions)
        return conditions
    }
}

extension ObjectStorage.Condition {
    /// The problem that matters most; nil if all is well.
    fileprivate var shown: PictureStoreProblem? {
        if let problem { return .outOfOrder(problem) }
        return otherMarks.isEmpty ? nil : .shared(marks: otherMarks)
    }
}

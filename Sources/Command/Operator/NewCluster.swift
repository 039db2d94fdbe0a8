import Cluster
import Foundation
import InputFiles
import Raft

/// A data directory that became a cluster of its own: a restored backup, or a survivor that was recovered.
struct NewCluster {
    let plan: ServerPlan
    let data: String

    /// Keeps the plan in the data directory. A server that starts without `--plan`, such as the package's service, finds it there.
    func keepPlan() throws {
        let path = PlanSource.pathOfJoined(data)
        // The former plan may have the only copy of the server's former key.
        if let bytes = try OptionalFile.contents(path), case let former = try? ServerPlan.read(from: path).cluster,
            former != plan.cluster
        {
            try NewFile.replace("\(data)/before-\(former ?? plan.cluster)-plan.json", bytes, mode: 0o600)
        }
        try plan.write(to: path)
        try FileOwnership.giveFiles(toOwnerOf: data)
    }

    func sayHowToStart() {
        let isOfService = URL(fileURLWithPath: data).path == ServicePaths().data(of: plan.name)
        let command =
            isOfService
            ? "sudo starling setup --name \(plan.name)" : "starling serve --data \(data.shellWord) --name \(plan.name)"
        Terminal.line("Start it: \(command)")
    }
}

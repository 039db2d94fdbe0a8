import Cluster
import OutgoingHTTP
import TupleSpace

/// The posts that a demo loads.
struct DemoPosts {
    /// The directory of the fortunes to load, too; nil for none.
    let fortunes: String?

    func fortuneLoader(_ store: any TupleStore) throws(CLIError) -> FortuneLoader? {
        guard let fortunes else { return nil }
        return try FortuneLoader(directory: UserDirectories.expanded(fortunes), store: store)
    }

    /// Has a server write the posts of the invented people, unless they are there or the demo has accounts.
    /// - Returns: the number of new posts.
    func loadSamples(into cluster: DemoCluster) async throws -> Int {
        guard let server = cluster.plan.servers.first else { return 0 }
        return try await cluster.wait(for: "the sample is written", within: .seconds(120)) {
            let response = try await DemoCluster.ask(
                server.httpAddress, "/demo/sample", body: "", within: .seconds(120))
            // A busy machine may have an election at any time. The request is safe to repeat.
            if [503, 504].contains(response.status) { return nil }
            guard response.status == 200, let count = Int(String(decoding: response.body, as: UTF8.self)) else {
                throw CLIError(
                    .failed,
                    "a server responded with HTTP \(response.status); see \(cluster.directory.log(server.name))")
            }
            return count
        }
    }
}

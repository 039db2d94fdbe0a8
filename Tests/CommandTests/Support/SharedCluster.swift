import Foundation

/// Gives the body a cluster of one server that other tests use too, and a directory of its own.
///
/// The test may only read, or write to spaces that no other test names. It must not create accounts, set policies or count
/// the cluster's waiters.
func withSharedCluster(_ body: (TestCluster) async throws -> Void) async throws {
    try await body(try TestCluster(sharing: try await SharedCluster.started.value.cluster))
}

/// The shared server starts with the first test that needs it, and ends with this process, even after a crash.
///
/// Its fields are only read after the start, so it is safe to share.
private struct SharedCluster: @unchecked Sendable {
    let cluster: TestCluster
    /// The server's input, which closes when this process ends.
    let input: Pipe

    static let started = Task {
        let shared = SharedCluster(cluster: try await TestCluster(servers: 1), input: Pipe())
        let cluster = shared.cluster
        // Nobody else is left to remove the directory afterwards.
        let script = #""$@" --ends-with-input; /bin/rm -r "$0""#
        let arguments = ["-c", script, cluster.directory.path, try Program.executable().path]
        try cluster.launch("a", arguments + cluster.serveArguments("a"), program: "/bin/sh", input: shared.input)
        try await cluster.waitUntilReady("a")
        return shared
    }
}

import CommandArguments
import Cluster
import InputFiles
import Raft
import TupleJSON

struct ClusterPlanCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan",
        abstract: "Create the files of a new cluster: a plan for each server, an operator file and a client file.",
        discussion: """
              starling cluster plan --servers a=127.0.0.1:7440,b=127.0.0.1:7441,c=127.0.0.1:7442 --out plan
              starling serve --data a --name a --plan plan/a.plan.json

            The given port is for the other servers; the client port is 20 above it and the HTTP port 40 above. Or give \
            all three: a=HOST:PEER:CLIENT:HTTP. A plan file contains the secret key of its server: copy it to that \
            server only. Existing files are never overwritten.
            """)

    @Option(help: ArgumentHelp("Names and addresses: a=HOST:PORT,b=HOST:PORT,…", valueName: "list"))
    var servers: String
    @Option(help: ArgumentHelp("The directory for the files; it is created if needed.", valueName: "directory"))
    var out: String
    @Flag(help: "Print JSON.")
    var json = false

    func run() throws {
        let plan = try checkingUsage { try ClusterPlan(ServerPlacement.parse(list: servers)) }
        let files = try plan.write(to: UserDirectories.expanded(out))
        if json {
            Terminal.json([
                "cluster": .string(plan.client.cluster.description),
                "files": .array(files.map { .string($0) }),
            ])
            return
        }
        Terminal.line("cluster \(plan.client.cluster) of \(plan.servers.count); written:")
        for file in files { Terminal.line("  \(file)") }
        Terminal.line(
            """
            Each .plan.json contains a secret key: copy it to its own server only. operator.json contains the key that may \
            change the cluster: keep it safe. client.json contains no secrets.
            """)
    }
}

import CommandArguments
import Cluster
import ClusterStatus
import InputFiles
import Raft

struct ClusterMoveCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "move", abstract: "Change the addresses of one or more servers.",
        discussion: """
              starling cluster move a=10.1.0.1:7440,b=10.1.0.2:7440 --operator-file operator.json

            Then start each server at its new address (--peer, --client, --http). The order does not matter: the others \
            use the old address until they reach the server at the new one. The client port is 20 above the given port \
            and the HTTP port 40 above, as in `cluster plan`; or give all three: a=HOST:PEER:CLIENT:HTTP.
            """)

    @Argument(help: ArgumentHelp("Names and new addresses: a=HOST:PORT,b=HOST:PORT,…", valueName: "list"))
    var list: String
    @Flag(help: "Print what would happen, and change nothing.")
    var dryRun = false
    @OptionGroup var connection: ConnectionOptions

    func run() async throws {
        let placements: [ServerPlacement]
        do throws(InputError) {
            placements = try ServerPlacement.parse(list: list)
        } catch {
            throw CLIError(.wrongUsage, error.problem)
        }
        try await connection.withClient(as: dryRun ? .user : .operator) { client in
            let status = try await client.clusterStatus()
            var changes: [MemberChange] = []
            for placement in placements {
                let member = try status.member(placement.name)
                let (peer, client, http) = placement.addresses
                Terminal.line(
                    "\(member.name): \(member.peerAddress), \(member.clientAddress), \(member.httpAddress) -> \(peer), \(client), \(http)"
                )
                changes.append(.setAddresses(member.id, peer: peer, client: client, http: http))
            }
            if dryRun { return }
            _ = try await ClusterChange(client: client).perform(.change(changes)) { status in
                placements.allSatisfy { placement in
                    status.find(placement.name).map {
                        ($0.peerAddress, $0.clientAddress, $0.httpAddress) == placement.addresses
                    } ?? false
                }
            }
            Terminal.line("the cluster knows the new addresses: start the servers there, and give clients the new ones")
        }
    }
}

extension ServerPlacement {
    fileprivate var addresses: (String, String, String) {
        (peerAddress, clientAddress, httpAddress)
    }
}

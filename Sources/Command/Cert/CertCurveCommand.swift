import CommandArguments
import Cluster
import Foundation
import InputFiles
import ZeroMQ

struct CertCurveCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "curve", abstract: "Create a key for another operator of a cluster.",
        discussion: """
              starling cert curve --client-file plan/client.json --out ann.operator.json

            Ann uses the file as --operator-file, and keeps it secret. This command prints the public key: add it to \
            `operators` in each server's plan file, and restart the server. Then the cluster accepts her changes.
            """)

    @Option(help: ArgumentHelp("The cluster's client file.", valueName: "file"))
    var clientFile: String
    @Option(help: ArgumentHelp("The file to create.", valueName: "file"))
    var out: String

    func run() throws {
        let plan = try ClientPlan.read(from: UserDirectories.expanded(clientFile))
        let key = OperatorKey(cluster: plan.cluster, keys: try CurveKeyPair.generate())
        let path = UserDirectories.expanded(out)
        try NewFile.make(path, [UInt8](key.encoded()), mode: 0o600)
        Terminal.line("\(path): an operator key of cluster \(plan.cluster), with the public key")
        Terminal.line("  \(key.keys.publicKey)")
    }
}

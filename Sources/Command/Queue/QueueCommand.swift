import CommandArguments
import Queues
import StarlingClient
import TupleSpace

struct QueueCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "queue", abstract: "Inspect and pause queues, and add, retry and delete jobs.",
        discussion: """
              starling queue list                       all queues
              starling queue show photos                its running, waiting, delayed and failed jobs
              starling queue job photos 116293881190580224     one job, with its last error and traceback
              starling queue add photos cat.png --delay 60
              starling queue retry photos --all         all failed jobs
              starling queue delete photos 116293881190580224
              starling queue clear photos --yes         deletes its waiting, delayed and failed jobs
              starling queue grant photos --user resizer       only this program's tokens may use it
              starling queue pause photos               workers take nothing until: starling queue resume photos

            Workers are programs: client.queue("photos").work(…), in Python, JavaScript or Swift. Admins see the same on \
            the page /admin/queues.
            """,
        subcommands: [
            QueueListCommand.self, QueueShowCommand.self, QueueJobCommand.self, QueueAddCommand.self,
            QueueRetryCommand.self,
            QueueCancelCommand.self, QueueDeleteCommand.self, QueueClearCommand.self, QueuePauseCommand.self,
            QueueResumeCommand.self,
            QueueGrantCommand.self,
        ])
}

/// The argument that names a queue.
struct QueueName: ParsableArguments {
    @Argument(help: "The queue's name, as in client.queue(\"NAME\").")
    var name: String
}

/// The connections by which an admin or an operator reaches queues.
struct QueueAccess {
    let admin: StarlingClient
    /// An operator is not signed in, which the default policy of a site with accounts demands. But an operator may act as a server, which is.
    private let server: StarlingClient?

    static func use<Result>(
        _ connection: ConnectionOptions, _ body: (QueueAccess) async throws -> Result
    ) async throws -> Result {
        try await connection.withClient(as: .admin) { admin in
            // Admins who have a token need no operator file.
            guard var address = try? ClusterAddress(try connection.settings(), as: .operator) else {
                return try await body(QueueAccess(admin: admin, server: nil))
            }
            address.user = Credential.serverName
            return try await address.withClient { try await body(QueueAccess(admin: admin, server: $0)) }
        }
    }

    func client(for queue: String) async -> StarlingClient {
        guard let server else { return admin }
        do throws(Failure) {
            _ = try await admin.count(Template([.any]), in: QueueSpaces(queue).jobs)
            return admin
        } catch {
            return error.code == .notAllowed ? server : admin
        }
    }

    func actions(_ queue: String) async -> QueueActions {
        QueueActions(queue, of: await client(for: queue), admin: admin)
    }
}

import ArgumentParser

struct QueueCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "queue", abstract: "Inspect and pause queues, and add, retry and delete jobs.",
        discussion: """
              starling queue list                       all queues
              starling queue show photos                its running, waiting, delayed and failed jobs
              starling queue add photos cat.png --delay 60
              starling queue retry photos --all         all failed jobs
              starling queue delete photos 116293881190580224
              starling queue pause photos               workers take nothing until: starling queue resume photos

            Workers are programs: client.queue("photos").work(…), in Python, JavaScript or Swift. Admins see the same on \
            the page /admin/queues.
            """,
        subcommands: [
            QueueListCommand.self, QueueShowCommand.self, QueueAddCommand.self, QueueRetryCommand.self,
            QueueDeleteCommand.self, QueuePauseCommand.self, QueueResumeCommand.self,
        ])
}

/// The argument that names a queue.
struct QueueName: ParsableArguments {
    @Argument(help: "The queue's name, as in client.queue(\"NAME\").")
    var name: String
}

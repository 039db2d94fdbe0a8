import ArgumentParser

struct QueueCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "queue", abstract: "See how queues stand, and retry, delete and pause jobs.",
        discussion: """
              starling queue list                       all queues
              starling queue show photos                its jobs: running, waiting, coming later, given up with the cause
              starling queue add photos cat.png --delay 60
              starling queue retry photos --all         what was given up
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
    @Argument(help: "The queue's name, as programs say it: client.queue(\"NAME\").")
    var name: String
}

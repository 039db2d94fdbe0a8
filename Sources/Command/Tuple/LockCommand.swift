import CommandArguments
import Glibc
import StarlingClient
import TupleSpace

struct LockCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lock", abstract: "Run a command while nobody else, on any machine, has the same lock.",
        discussion: """
              starling lock deploy -- ./deploy.sh
              starling lock backup --timeout 0 --keep 600 -- ./backup.sh   in the crontab of many machines: only one runs it

            Exits as the command does, or with 3 if the lock is not free in time. If this machine dies, the lock is free after \
            --lease seconds. If the cluster does not answer for that long, the command is stopped (SIGTERM), because somebody \
            else may have the lock. If you kill this program with SIGKILL, stop the command too.

            Signals also reach the processes that the command has started, and the lock is held until all have ended. Start \
            a daemon with `setsid` to leave it out.

            The command finds a number in FENCING_TOKEN that is higher than that of every earlier holder: the resource that the lock \
            protects can refuse any number below the highest that it has seen.
            """)

    @OptionGroup var connection: ConnectionOptions
    @Argument(help: "The lock's name. Programs get the same lock by `client.lock(\"NAME\")`.")
    var name: String
    @Option(help: ArgumentHelp("How long to wait for the lock: seconds, or forever.", valueName: "seconds"))
    var timeout = "forever"
    @Option(help: ArgumentHelp("How long the lock stays held after its holder dies.", valueName: "seconds"))
    var lease = 10.0
    @Option(help: ArgumentHelp("How long to keep the lock after the command ends.", valueName: "seconds"))
    var keep = 0.0
    @Option(
        help: ArgumentHelp(
            "The holder's name, for others to see. Default: this machine and process.", valueName: "text")
    )
    var holder: String?
    @Argument(parsing: .postTerminator, help: ArgumentHelp("The command, after --.", valueName: "command"))
    var command: [String] = []

    func validate() throws {
        guard !command.isEmpty else {
            throw ValidationError("name a command after --, as in: starling lock \(name) -- ./deploy.sh")
        }
        guard (1...3_600).contains(lease) else { throw ValidationError("--lease must be 1 to 3600 seconds") }
        guard (0...Double(Limits.leaseMilliseconds / 1_000)).contains(keep) else {
            throw ValidationError("--keep must be a number of seconds from 0 to \(Limits.leaseMilliseconds / 1_000)")
        }
    }

    func run() async throws {
        let timeout = try TupleArguments.timeout(timeout)
        let exit = try await connection.withClient { client in
            // An endless wait would hide a wrong address or key.
            if timeout == .forever { _ = try await client.status() }
            let holder = holder ?? "\(Self.machine) \(getpid())"
            return try await run(client.lock(name, holder: holder, lease: .seconds(lease)), timeout)
        }
        Terminal.exit(as: exit)
    }

    private func run(_ lock: LeasedLock, _ timeout: Timeout) async throws -> ChildExit {
        guard let token = try await lock.acquire(timeout: timeout) else {
            throw CLIError(.notFound, "the lock \(name) is held by somebody else")
        }
        // If a second signal ended this process, the command would go on without the lock.
        let signals = StopSignals(yieldsAll: true)
        let process: NamedCommand
        do {
            process = try NamedCommand(command, environment: ["FENCING_TOKEN": token.description])
        } catch {
            await lock.release(token)
            throw error
        }
        let keeping = Task {
            let isLost = await lock.keep(token)
            if isLost {
                Terminal.complain("the lock \(name) may be lost: stopping \(command[0])")
                process.send(SIGTERM)
            }
            return isLost
        }
        let exit = await process.exit(passing: signals, waitsForAll: true)
        keeping.cancel()
        let isTold = await keeping.value
        let wasHeld = await lock.release(token, keeping: .seconds(keep))
        if !wasHeld, !isTold {
            Terminal.complain("another program may have had the lock \(name) before \(command[0]) ended")
        }
        return exit
    }

    private static var machine: String {
        var name = [CChar](repeating: 0, count: 256)
        gethostname(&name, name.count - 1)
        return String(decoding: name.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}

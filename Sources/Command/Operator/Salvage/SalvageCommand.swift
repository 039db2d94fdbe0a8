import Cluster
import CommandArguments
import Foundation
import Glibc
import InputFiles
import Raft
import WriteAheadLog

struct SalvageCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "salvage",
        abstract: "Save all that is readable in a damaged data directory, and list what is lost.",
        discussion: """
            Use this for a single server that does not start because its files are damaged, or if no server of a cluster has \
            sound files. As long as one has, the cluster repairs itself. Stop the server, and then:

              starling operator salvage --data data --to salvaged --out new-plan

            The new directory gets the snapshot, the readable old posts, the later writes of the log, and the pictures. Its \
            server is the only voter of a new cluster, and keeps its name and addresses. The damaged directory does not \
            change, so you can try this safely.

            In a cluster, stop all servers, and compare them with `starling operator log inspect DIR`. Salvage the one with \
            the highest last term and, among those, the highest last index.
            """)

    @Option(help: ArgumentHelp("The damaged data directory. It is only read.", valueName: "directory"))
    var data: String
    @Option(
        help: ArgumentHelp(
            "The new data directory. It must be empty, and is created if needed.", valueName: "directory"))
    var to: String
    @Option(
        help: ArgumentHelp("The directory for the new plan, client file and operator file.", valueName: "directory"))
    var out: String
    @Flag(
        help:
            "Also save tuples from an older copy of the tuple file. Deleted posts, and texts from before edits, may return."
    )
    var keepOutdated = false

    func run() throws {
        let damaged = try DamagedDirectory(dataDirectory(data))
        let (target, plans) = (UserDirectories.expanded(to), UserDirectories.expanded(out))
        try check(target, plans, beside: damaged.path)
        let scratch = target + "/salvaging"
        try PosixFileSystem().createDirectory(scratch)
        defer { try? FileManager.default.removeItem(atPath: scratch) }

        Terminal.progress("reading the log and the snapshots\n")
        let log = try readLog(of: damaged, scratch: scratch)
        guard let own = log.configuration[log.identity.node] else {
            throw OfflineRecoveryError.notAMember(
                name: log.identity.name, members: log.configuration.members.map(\.name))
        }
        let files = RecoveryPlanFiles(directory: plans, server: own, present: log.identity.cluster)
        let plan = try files.read() ?? files.make(keys: nil)
        guard plan.cluster != log.identity.cluster else {
            throw CLIError(
                .failed, "\(files.planPath) is a plan of the damaged cluster: name another directory with --out")
        }
        try files.write(plan)
        let salvage = Salvage(damaged: damaged, log: log, scratch: scratch, keepsOutdated: keepOutdated)
        let (report, federates) = try salvage.perform(to: target, as: plan)
        try give(target, toOwnerOf: damaged.path)

        for line in report.summary { Terminal.line(line) }
        Terminal.line("The details are in \(target)/\(SalvageReport.fileName).")
        Terminal.line("")
        Terminal.line("\(target) is now server \(own.name), the only voter of the new cluster \(plan.cluster).")
        NewCluster(plan: plan, data: target).sayHowToStart()
        Terminal.line("Clients need \(files.clientPath), operators \(files.operatorPath).")
        if let advice = report.advice { Terminal.line(advice) }
        if federates { Terminal.line("Federation is paused. Resume it with: starling admin federation on") }
        if log.configuration.members.count > 1 {
            Terminal.line("Add the other servers as new members, with empty data directories.")
        }
        Terminal.line(
            "Keep \(damaged.path) until you have checked the site and made a backup, but start no server on it.")
    }

    private func check(_ target: String, _ plans: String, beside damaged: String) throws(CLIError) {
        for path in [target, plans] where Self.components(of: path).starts(with: Self.components(of: damaged)) {
            throw CLIError(
                .wrongUsage, "\(path) is within the damaged directory, which must not change: name another one")
        }
        guard LogDirectory.isEmpty(target, files: PosixFileSystem()) else {
            throw CLIError(
                .failed,
                "\(target) is not an empty directory: name a new one with --to. If a salvage was interrupted there, delete it"
            )
        }
    }

    /// Follows links, also if the path itself does not exist yet.
    private static func components(of path: String) -> [String] {
        URL(fileURLWithPath: path).standardizedFileURL.pathComponents.dropFirst()
            .reduce(URL(fileURLWithPath: "/")) { $0.appendingPathComponent($1).resolvingSymlinksInPath() }
            .pathComponents
    }

    private func readLog(of damaged: DamagedDirectory, scratch: String) throws -> SalvagedLog {
        do {
            return try SalvagedLog.read(damaged, scratch: scratch)
        } catch LogDirectoryError.damaged(let copy, let reason) {
            throw CLIError(
                .failed,
                "\(damaged.path)\(copy.dropFirst(scratch.count)) is damaged (\(reason)), and the log cannot be read without it: "
                    + "put a copy of that file back, or restore a backup")
        }
    }

    /// Root salvages the data of the service's user.
    private func give(_ target: String, toOwnerOf damaged: String) throws(CLIError) {
        var owner = stat()
        guard geteuid() == 0, stat(damaged, &owner) == 0, owner.st_uid != 0 else { return }
        guard chown(target, owner.st_uid, owner.st_gid) == 0 else {
            throw CLIError(
                .failed, "\(target) cannot be given to the owner of \(damaged): \(String(cString: strerror(errno)))")
        }
        try FileOwnership.giveFiles(toOwnerOf: target)
    }
}

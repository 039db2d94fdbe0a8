import ByteCoding
import Cluster
import CommandArguments
import Foundation
import Glibc
import InputFiles
import Localization
import Microblog
import PluralNouns
import Raft
import WriteAheadLog

struct SnapshotRestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore", abstract: "Start a new cluster of one server from its backups.",
        discussion: """
              starling cluster plan --servers a=127.0.0.1:7440 --out plan
              starling operator snapshot restore backups --data data --plan plan/a.plan.json

            With the folder or bucket of the backups, this replays the log that servers have copied there, so only the last seconds are lost. \
            With --until, or with one backup, it restores an earlier state. Later suspensions, deletions of posts and \
            changes of passwords still hold.

              starling operator snapshot restore backups --until '2027-01-31 19:30' --data data --plan plan/a.plan.json
              starling operator snapshot restore backup.snapshot --data data --plan plan/a.plan.json

            If the backups are of several sites, or of histories that each have changes of their own, this lists them \
            and restores nothing. Choose one by naming a backup of it, with --until.

            The plan must be for one server. Add further servers as members afterwards.
            """, suggestedFor: ["restore"])

    @Argument(help: ArgumentHelp("The folder or bucket with the backups, or one backup.", valueName: "file"))
    var file: String
    @Option(help: ArgumentHelp("The new server's data directory; it is created if needed.", valueName: "directory"))
    var data: String
    @Option(help: ArgumentHelp("The new server's plan file.", valueName: "file"))
    var plan: String
    @Option(
        help: ArgumentHelp(
            "Replay the log until a time in UTC, such as '2027-01-31 19:30', or until 'latest'.", valueName: "time"))
    var until: String?
    @Option(
        help: ArgumentHelp(
            "A surviving data directory of the former cluster. Its later suspensions and deletions then hold, too.",
            valueName: "directory"))
    var former: String?
    @OptionGroup var bucket: BucketOptions

    func run() async throws {
        let new = try ServerPlan.read(from: UserDirectories.expanded(plan))
        guard new.servers.count == 1 else {
            throw CLIError(.wrongUsage, "\(plan) lists \(new.servers.count, "server"): restore needs the plan of one")
        }
        let path = UserDirectories.expanded(data)
        let goal = try CommandChoice.goal(until: until)
        let (place, name) = try bucket.place(file)
        guard access(path + "/identity", F_OK) != 0 else { throw SnapshotRestorationError.inUse(path: path) }
        try LogDirectory.examine(path, files: PosixFileSystem())
        let (choice, found, site) = try await restore(name, goal, from: place, to: path, as: new)
        let cluster = NewCluster(plan: new, data: path)
        try cluster.keepPlan()
        let source = choice.goal == .backup ? file : found.backup + (found.isReplayed ? " and the log after it" : "")
        Terminal.line("\(path) holds the state of \(source), as server \(new.name) of cluster \(new.cluster).")
        for line in site.terminalLines { Terminal.say(line) }
        report(found, choice.goal, place)
        for line in choice.otherOffers(command) { Terminal.say(line) }
        if found.contents.federates { Terminal.line(FederationAdmin.sentence(for: .copy).description) }
        cluster.sayHowToStart()
    }

    private var command: OfferCommand {
        OfferCommand("restore", file, until: until, ["--data": data, "--plan": plan, "--former": former], bucket)
    }

    private func choose(_ name: String?, _ goal: RestoreGoal?, in place: BackupPlace, scratch: String) async throws
        -> CommandChoice
    {
        if let name { return CommandChoice(place: place, backup: name, goal: goal ?? .backup) }
        do {
            let catalog = try await BackupCatalog(of: place)
            guard let choice = try await CommandChoice.choose(in: place, catalog, goal: goal, scratch: scratch) else {
                throw CLIError(.notFound, "there is no backup in \(file)")
            }
            return choice
        } catch let undecided as CommandChoice.Undecided { throw command.refusal(undecided.offers) }
    }

    private func restore(
        _ name: String?, _ goal: RestoreGoal?, from place: BackupPlace, to path: String, as plan: ServerPlan
    ) async throws -> (CommandChoice, RestoreSearch.Found, SiteSummary) {
        // An interrupted restore may leave files only there. Otherwise, the next one would refuse the directory.
        let blobs = LogDirectory<PosixFileSystem>.blobs(in: path)
        let scratch = blobs + "/restoring"
        let isNew = try !OptionalFile.exists(path)
        try? FileManager.default.removeItem(atPath: scratch)
        defer {
            try? FileManager.default.removeItem(atPath: scratch)
            // These go only if they are empty.
            rmdir(blobs)
            if isNew { rmdir(path) }
        }
        let former = try former.map { try FormerDirectory(UserDirectories.expanded($0)) }
        let choice = try await choose(name, goal, in: place, scratch: scratch)
        let found = try await choice.find(scratch: scratch, former: former)
        let site = try await ScannedState.read(found.contents).site
        try await BackupPictures.restore(found, from: place, to: path)
        try await found.restore(
            to: path, cluster: plan.cluster, own: plan.own.member(id: NodeID(.random(in: 1 ... .max))),
            holder: "pid \(getpid()), operator snapshot restore")
        return (choice, found, site)
    }

    private func report(_ found: RestoreSearch.Found, _ goal: RestoreGoal, _ place: BackupPlace) {
        for sentence in found.reach.sentences { Terminal.say(sentence.description) }
        if found.hasNewer, goal == .backup {
            Terminal.say(
                "\(place) has later changes. To get them, restore into another directory with --until latest, or name that folder."
            )
        }
        let isKnown = found.note.isEndOfLog || !found.note.later.isEmpty || found.hasNewer
        if !isKnown {
            Terminal.say("No copied log was found, so any passkeys and recovery codes will be dropped: see --former.")
        }
        if !isKnown || !found.reach.isRecent(at: WallTime(milliseconds: MachineClock.wallMilliseconds)) {
            Terminal.say("A site with accounts stays closed until you run `starling admin reopen`.")
        }
    }
}

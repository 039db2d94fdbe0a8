import CommandArguments
import ByteCoding
import Cluster
import Glibc
import InputFiles
import Raft
import TupleFiles
import TupleSpace
import WriteAheadLog
import ZeroMQ

struct RecoverCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract: "Turn one surviving server into a new cluster, after a majority is lost for good.",
        discussion: """
            Use this only if a majority of the servers can never come back: you lose all writes that they acknowledged and \
            that this server does not have. If you can bring a majority back, do that, and nothing is lost.

            1. Stop all servers. On each survivor: `starling operator log inspect DIR`. Choose the one with the \
            highest last term and, among those, the highest last index.
            2. There:

              starling operator recover --data data --out new-plan --plan a.plan.json

            3. Start the server, and give clients the new client file. Delete the data directories \
            of the other survivors, and add them as new members.

            The server keeps its name and addresses, and with --plan also its key. After a crash the server has either the \
            old state or the new one, and you can repeat the command.
            """)

    @Option(help: ArgumentHelp("The survivor's data directory.", valueName: "directory"))
    var data: String
    @Option(
        help: ArgumentHelp(
            "The directory for the new plan and client file; it is created if needed.", valueName: "directory"))
    var out: String
    @Option(help: ArgumentHelp("The survivor's current plan file, to keep its key.", valueName: "file"))
    var plan: String?
    @Flag(help: "Do not ask for confirmation.")
    var yes = false

    private func open<Files>(_ files: Files, givesUpUnreadable: Bool = false) throws -> OfflineRecovery<Files> {
        var options = LogOptions()
        options.givesUpUnreadable = givesUpUnreadable
        return try OfflineRecovery(
            UserDirectories.expanded(data), files: files, holder: "pid \(getpid()), operator recover", options: options)
    }

    func run() throws {
        // Opening a log repairs it, and may set parts of it aside. That must wait for the confirmation.
        let dryRun = DryRunFileSystem()
        let trial = try open(dryRun, givesUpUnreadable: true)
        defer { trial.close() }
        let survey = trial.survey
        guard let own = survey.own else {
            throw OfflineRecoveryError.notAMember(
                name: survey.identity.name, members: survey.configuration.members.map(\.name))
        }
        let files = RecoveryPlanFiles(
            directory: UserDirectories.expanded(out), server: own, present: survey.identity.cluster)
        let earlier = try files.read()
        if survey.isAlone, let earlier, earlier.cluster == survey.identity.cluster {
            Terminal.line("server \(own.name) is the only voter of cluster \(earlier.cluster) already.")
            // Opening the directory completes a recovery that was interrupted after its decision.
            trial.close()
            try open(PosixFileSystem()).close()
            return try finish(earlier, files)
        }
        if let earlier, earlier.cluster == survey.identity.cluster {
            throw CLIError(
                .failed, "\(files.planPath) is a plan of the current cluster: name another directory with --out")
        }
        if survey.findings.contains(where: { if case .stateMissing = $0 { true } else { false } }) {
            for case .snapshotDamaged(_, let reason) in survey.findings { Terminal.complain(reason) }
            throw CLIError(.failed, "no snapshot in \(data) can be used: choose another survivor, or restore a backup")
        }
        try verifyTupleFile(trial, dryRun)
        let kept = earlier == nil ? try storedKeys(survey, own) : nil
        for line in explanation(survey, own) { Terminal.line(line) }
        guard survey.lastIndex > .zero else { throw OfflineRecoveryError.nothingLeft(path: data) }
        try confirm(own.name)
        trial.close()
        let recovery = try open(PosixFileSystem(), givesUpUnreadable: survey.damage != nil)
        defer { recovery.close() }
        let found = recovery.survey
        guard
            (found.identity, found.snapshotIndex, found.lastIndex, found.lastTerm)
                == (survey.identity, survey.snapshotIndex, survey.lastIndex, survey.lastTerm)
        else { throw CLIError(.failed, "the log in \(data) is no longer the one shown above: repeat the command") }

        // Write the keys and the new cluster's id to the disk before anything depends on them.
        let new = try earlier ?? files.make(keys: kept)
        try files.write(new)
        _ = try recovery.perform(
            newCluster: new.cluster, publicKey: new.keys.publicKey.bytes,
            history: NewHistory(at: MachineClock.wallMilliseconds, emptyState: emptyState))
        Terminal.line("server \(own.name) is now the only voter of the new cluster \(new.cluster).")
        Terminal.line(
            "If the site has accounts, it stays closed, and drops passkeys and recovery codes. Open it with: starling admin reopen"
        )
        Terminal.line("If the site federates, federation is paused. Resume it with: starling admin federation on")
        try finish(new, files)
    }

    /// The operator will delete the data of the other survivors, so this server must have all old posts.
    private func verifyTupleFile(_ recovery: OfflineRecovery<DryRunFileSystem>, _ files: DryRunFileSystem)
        throws(CLIError)
    {
        guard let place = recovery.snapshot else { return }
        // The check reports a failure of the file itself.
        let tuples = TupleFolder(UserDirectories.expanded(data), files: files, settings: .init()) { _ in }
        do throws(TupleFileError) {
            try StateStore(snapshots: recovery.store, tuples: tuples).verifyTupleFile(of: place) {
                Terminal.progress("reading the tuple file\n")
            }
        } catch {
            throw CLIError(
                .failed, "this server has lost its old posts (\(error)): choose another survivor, or restore a backup")
        }
    }

    private var emptyState: [UInt8] {
        var bytes: [UInt8] = []
        StateMachine().capture().encode { bytes += $0 }
        return bytes
    }

    private func explanation(_ survey: OfflineRecovery<DryRunFileSystem>.Survey, _ own: Member) -> [String] {
        let others = survey.configuration.members.filter { $0.id != own.id }.map(\.name)
        var lines = survey.findings.map { $0.description }
        lines += [
            "server \(own.name) of cluster \(survey.identity.cluster), data in \(data)",
            "  its last entry: index \(survey.lastIndex) of term \(survey.lastTerm); it knows term "
                + "\(survey.hardState.term)",
            "  the other members by its log: " + (others.isEmpty ? "none" : others.joined(separator: ", ")),
            "",
            "What will happen: this server becomes the only voter of a new cluster, with all that it has. The other "
                + "members can never come back into it with what they have; empty their directories and add them "
                + "as new members.",
            "What may be lost: everything that others acknowledged after this server's last index, \(survey.lastIndex). "
                + "Entries that only a minority had, and that no client was told about, take effect.",
        ]
        if let damage = survey.damage {
            lines.append("This server's own log was damaged, and the entries after the damage are lost too: \(damage)")
        }
        if let removal = survey.removal {
            lines.append(
                "This server was \(removal): any remaining member has newer data. Choose it only if there is none."
            )
        }
        if plan == nil {
            lines.append("Without --plan it gets a new key.")
        }
        return lines
    }

    private func confirm(_ name: String) throws(CLIError) {
        if yes { return }
        guard isatty(STDIN_FILENO) == 1 else {
            throw CLIError(.wrongUsage, "nothing was changed: use --yes if this is what you want")
        }
        Terminal.text("Type the server's name, \(name), to continue: ")
        guard readLine() == name else { throw CLIError(.failed, "that is not its name; nothing was changed") }
    }

    /// The server's own keys, if the user named its plan.
    private func storedKeys(
        _ survey: OfflineRecovery<DryRunFileSystem>.Survey, _ own: Member
    ) throws -> ServerPlan? {
        guard let plan else { return nil }
        let kept = try ServerPlan.read(from: UserDirectories.expanded(plan))
        guard kept.cluster == survey.identity.cluster, kept.name == survey.identity.name else {
            throw CLIError(
                .failed,
                "\(plan) is the plan of server \(kept.name) of cluster \(kept.cluster), and not of server "
                    + "\(survey.identity.name) of cluster \(survey.identity.cluster)")
        }
        return kept
    }

    private func finish(_ plan: ServerPlan, _ files: RecoveryPlanFiles) throws {
        let cluster = NewCluster(plan: plan, data: UserDirectories.expanded(data))
        try cluster.keepPlan()
        cluster.sayHowToStart()
        Terminal.line(
            "Clients need \(files.clientPath), operators \(files.operatorPath). What was replaced is in \(data), in files named before-…."
        )
    }
}

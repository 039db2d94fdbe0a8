import CommandArguments
import Cluster
import ClusterStatus
import Foundation
import Raft
import Testing
import WriteAheadLog

@testable import starling

/// `setup` on a machine with data: of an earlier setup, or of a restored backup.
@Suite struct KeptDataTests {
    private let paths: ServicePaths
    private let directory: TemporaryDirectory

    init() throws {
        directory = try TemporaryDirectory()
        paths = ServicePaths(settings: directory.path + "/etc", data: directory.path + "/data")
        for folder in [paths.settings, paths.data(of: "a")] {
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        }
    }

    private func draft(_ flags: [String] = []) throws -> SetupDraft {
        try SetupDraft(try SetupCommand.parse(flags), nil, paths: paths)
    }

    private func files(_ draft: SetupDraft) throws -> SetupFiles {
        try SetupFiles(draft.plan, former: draft.former, kept: draft.kept, nil, secret: "s")
    }

    /// Restores data with a plan, as `operator snapshot restore` does.
    private func restore(at host: String = "10.0.0.1") throws -> ServerPlan {
        let plan = try ClusterPlan([ServerPlacement(name: "a", host: host, peerPort: 7440)]).servers[0]
        try plan.write(to: paths.data(of: "a") + "/plan.json")
        _ = try directory.write("", to: "data/a/identity")
        return plan
    }

    @Test("A restored backup becomes the service, with its own cluster and address")
    func restored() throws {
        let plan = try restore()
        let draft = try draft()
        #expect(draft.plan.start == .member && draft.plan.address == "10.0.0.1")
        let files = try files(draft).files
        #expect(files.map(\.path) == [paths.clientFile, paths.settings(of: "a")])
        let client = try ClientPlan(decoding: Data(files[0].text.utf8), file: "client.json")
        #expect(client == ClientPlan(cluster: plan.cluster, servers: plan.servers))
        _ = try directory.write(files[1].text, to: "etc/a.yaml")
        #expect(paths.plan(ofCluster: plan.cluster.rawValue) == paths.data(of: "a") + "/plan.json")
        #expect(paths.plan(ofCluster: 1) == nil)
        // The settings name no plan, so the server begins no new cluster.
        #expect(!files[1].text.contains("\nplan:"))
    }

    @Test("A backup that replaces the data of a server brings its client file along")
    func replaced() throws {
        let other = try ClusterPlan([ServerPlacement(name: "a", host: "10.0.0.1", peerPort: 7440)])
        _ = try directory.write(String(decoding: try other.client.encoded(), as: UTF8.self), to: "etc/client.json")
        var plan = SetupPlan(name: "a", address: "10.0.0.1", paths: paths)
        plan.start = .member
        _ = try directory.write(SettingsText.make(for: "a", plan.settings()), to: "etc/a.yaml")
        let cluster = try restore().cluster
        let changes = try files(try draft()).changes
        #expect(changes.map(\.path) == [paths.clientFile] && changes[0].text.contains("\(cluster)"))
        try Data(changes[0].text.utf8).write(to: URL(fileURLWithPath: paths.clientFile))
        #expect(try files(try draft()).changes.isEmpty)
    }

    @Test("Data that cannot be used is refused with the reason")
    func refusals() throws {
        func problem(_ flags: [String] = []) -> String {
            do { return "\(try draft(flags).plan.start)" } catch { return "\(error)" }
        }
        _ = try restore()
        #expect(problem(["--address", "10.0.0.7"]).contains("client address 10.0.0.1:7460, and not 10.0.0.7:7460"))
        try FileManager.default.removeItem(atPath: paths.data(of: "a") + "/plan.json")
        #expect(problem().contains("but not its plan file: copy that to \(paths.data(of: "a"))/plan.json"))
        var plan = SetupPlan(name: "a", address: "10.0.0.1", paths: paths)
        plan.start = .member
        _ = try directory.write(SettingsText.make(for: "a", plan.settings()), to: "etc/a.yaml")
        try FileManager.default.removeItem(atPath: paths.data)
        #expect(problem().contains("If a disk is missing, mount it. To start over without it"))
    }

    // MARK: - Beginning anew

    @Test("After a reset, setup begins a new cluster, and everything of the old one is still there")
    func reset() throws {
        _ = try restore()
        for file in try files(try draft()).files {
            try Data(file.text.utf8).write(to: URL(fileURLWithPath: file.path))
        }
        let reset = SetupReset(name: nil, paths: paths)
        #expect(try reset.chosenServer() == "a")
        let moves = reset.moves(of: "a", "before-now")
        #expect(moves.map(\.from) == [paths.data(of: "a"), paths.settings(of: "a"), paths.clientFile])
        let lock = try PosixFileSystem().lock(paths.data(of: "a") + "/lock", holder: "pid 4711")
        let error = #expect(throws: CLIError.self) { try reset.perform(moves, of: "a") }
        #expect(error?.text.contains("another program uses \(paths.data(of: "a")) (pid 4711)") == true)
        lock.close()
        try reset.perform(moves, of: "a")
        #expect(FileManager.default.fileExists(atPath: paths.data + "/a.before-now/plan.json"))
        #expect(FileManager.default.fileExists(atPath: paths.settings + "/a.before-now/a.yaml"))
        #expect(try reset.chosenServer() == nil && reset.moves(of: "a", "again").isEmpty)
        #expect(try draft().plan.start == .plan)
    }

    @Test("A data directory that is a symbolic link stays on its disk")
    func linkedData() throws {
        try FileManager.default.removeItem(atPath: paths.data(of: "a"))
        _ = try directory.write("", to: "disk/a/identity")
        let disk = URL(fileURLWithPath: directory.path + "/disk/a").resolvingSymlinksInPath().path
        try FileManager.default.createSymbolicLink(atPath: paths.data(of: "a"), withDestinationPath: disk)
        let moves = SetupReset(name: nil, paths: paths).moves(of: "a", "before-now")
        #expect(moves == [.init(from: disk, to: disk + ".before-now", leavesFolder: true)])
        try moves[0].perform()
        #expect(try FileManager.default.contentsOfDirectory(atPath: paths.data(of: "a")).isEmpty)
        #expect(FileManager.default.fileExists(atPath: disk + ".before-now/identity"))
    }

    @Test("A reset leaves the backups, and warns if they are in the data directory")
    func backups() throws {
        let reset = SetupReset(name: "a", paths: paths)
        for (folder, note) in [("safe", "The backups stay in"), ("data/a/backups", "move with the data")] {
            _ = try directory.write("", to: "\(folder)/monday.snapshot")
            _ = try directory.write("backups: \(directory.path)/\(folder)\n", to: "etc/a.yaml")
            #expect(reset.noteOnBackups(of: "a")?.contains(note) == true)
        }
    }

    @Test("With several servers, a reset needs a name, and keeps the files that the others use")
    func severalServers() throws {
        for file in ["a.yaml", "b.yaml", "client.json"] { _ = try directory.write("", to: "etc/\(file)") }
        let error = #expect(throws: CLIError.self) { try SetupReset(name: nil, paths: paths).chosenServer() }
        #expect(error?.text.contains("the servers a and b: give --name") == true)
        #expect(throws: CLIError.self) { try SetupReset(name: "c", paths: paths).chosenServer() }
        let reset = SetupReset(name: "b", paths: paths)
        #expect(try reset.chosenServer() == "b")
        #expect(reset.moves(of: "b", "x").map(\.from) == [paths.settings(of: "b")])
    }

    @Test("A server is not reset while others count on it, or while nobody knows")
    func members() throws {
        let cluster = try ClusterPlan(try ServerPlacement.parse(list: "a=10.0.0.1:7440,b=10.0.0.2:7440"))
        var status = ClusterStatus(id: cluster.client.cluster, server: "a")
        let own = cluster.servers[1]
        #expect(SetupReset.problem(own, nil)?.contains("systemctl start starling@b") == true)
        #expect(SetupReset.problem(own, status) == nil)
        status.members = [MemberStatus(own.own.member(id: NodeID(2)))]
        #expect(SetupReset.problem(own, status) == nil)
        status.members.append(MemberStatus(cluster.servers[0].own.member(id: NodeID(1))))
        #expect(SetupReset.problem(own, status)?.contains("starling cluster remove b` first") == true)
    }
}

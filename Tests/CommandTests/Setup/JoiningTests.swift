import Cluster
import ClusterStatus
import CommandArguments
import Foundation
import Raft
import Testing

@testable import starling

/// Tests the messages of `setup` and `cluster invite` about servers that join.
@Suite struct JoiningTests {
    private let paths: ServicePaths
    private let directory: TemporaryDirectory
    private let cluster: ClusterPlan
    /// The cluster of a and c, as a sees it.
    private let status: ClusterStatus

    init() throws {
        directory = try TemporaryDirectory()
        paths = ServicePaths(settings: directory.path + "/etc", data: directory.path + "/data")
        cluster = try ClusterPlan(try ServerPlacement.parse(list: "a=10.0.0.1:7440,c=10.0.0.3:7440"))
        var status = ClusterStatus(id: cluster.client.cluster, server: "a")
        status.members = cluster.servers.enumerated().map { number, server in
            MemberStatus(server.own.member(id: NodeID(UInt64(number + 1))))
        }
        self.status = status
    }

    private func target(_ name: String) throws -> JoinTarget {
        let invitation = try Invitation(
            name, through: cluster.client.servers[0].publicKey, by: cluster.operatorKey.keys, until: .max)
        let (read, address) = try #require(Invitation.read(invitation.text(at: "10.0.0.1:7460")))
        return JoinTarget(invitation: read, address: address, status: status)
    }

    @Test("Joining under another server's name is refused at once, with the commands that fix it")
    func takenName() throws {
        for kept in [nil, cluster.servers[0]] {
            let error = #expect(throws: CLIError.self) { try target("c").start(of: kept) }
            #expect(error?.text.contains("another server c already, at 10.0.0.3:7440") == true)
            #expect(error?.text.contains("starling cluster replace c") == true)
        }
        #expect(try target("c").start(of: cluster.servers[1]) == .member)
        #expect(try target("b").start(of: nil) == .joining("10.0.0.1:7460,10.0.0.3:7460"))
    }

    @Test("A machine with a server of another cluster is reset first")
    func otherCluster() throws {
        let other = try ClusterPlan(try ServerPlacement.parse(list: "b=10.0.0.2:7440")).servers[0]
        let error = #expect(throws: CLIError.self) { try target("b").start(of: other) }
        #expect(error?.text.contains("starling setup --reset") == true)
    }

    @Test("After a setup was undone, the next attempt has its key, but only in the same cluster")
    func withdrawnKey() throws {
        let other = try ClusterPlan(try ServerPlacement.parse(list: "c=10.0.0.3:7440")).servers[0]
        for (withdrawn, expected) in [(other, nil), (cluster.servers[1], cluster.servers[1].keys)] {
            _ = try directory.write(
                String(decoding: try withdrawn.encoded(), as: UTF8.self), to: "etc/c.withdrawn.json")
            try target("c").reuseWithdrawnKey(paths)
            #expect(try paths.storedPlan(of: "c")?.keys == expected)
            #expect(!FileManager.default.fileExists(atPath: paths.withdrawnPlan(of: "c")))
        }
    }

    @Test("The line for a new server has the flags that fit this cluster")
    func flags() throws {
        #expect(ClusterInviteCommand.localPlan(status.id, paths) == nil)
        _ = try directory.write(String(decoding: try cluster.client.encoded(), as: UTF8.self), to: "etc/client.json")
        let authority = "https://ca.example/dir"
        for (pages, flags) in [
            (SetupPlan.Pages.acme, " --acme --acme-server \(authority)"), (.proxy("10.0.0.9"), " --proxy 10.0.0.9"),
            (.proxy("10.0.0.8, 10.0.0.9"), " --proxy '10.0.0.8, 10.0.0.9'"),
            (
                .certificate("/srv/Ada's.pem", key: "/srv/k.pem"),
                #" --web-certificate '/srv/Ada'\''s.pem' --web-certificate-key /srv/k.pem"#
            ),
        ] {
            var plan = SetupPlan(name: "a", address: "10.0.0.1", paths: paths)
            plan.acmeServer = authority
            (plan.publicAddress, plan.pages) = (try SetupDraft.publicAddress("starling.example"), pages)
            _ = try directory.write(SettingsText.make(for: "a", plan.settings()), to: "etc/a.yaml")
            #expect(ClusterInviteCommand.localPlan(status.id, paths)?.flags == flags)
            #expect(ClusterInviteCommand.localPlan(ClusterID(1), paths) == nil)
        }
    }

    @Test("A restored server that gets a certificate at its first setup announces the port of HTTPS")
    func restoredWithCertificate() throws {
        try FileManager.default.createDirectory(atPath: paths.data(of: "a"), withIntermediateDirectories: true)
        try cluster.servers[0].write(to: PlanSource.pathOfJoined(paths.data(of: "a")))
        func move(_ flags: String...) throws -> SetupMove? {
            let draft = try SetupDraft(SetupCommand.parse(flags), nil, paths: paths)
            return SetupMove(draft.plan, draft, isRequested: false)
        }
        #expect(try move() == nil)
        let secure = try move("--web-certificate", "/srv/c.pem", "--web-certificate-key", "/srv/k.pem")
        #expect(secure?.moved(ServerAddresses(cluster.servers[0].own)).http == "10.0.0.1:443")
    }

    @Test("A member that invites with its own key checks the invitation itself")
    func invitingMember() throws {
        for (keys, address) in [
            (cluster.servers[1].keys, "10.0.0.3:7460"), (cluster.operatorKey.keys, "10.0.0.1:7460"),
        ] {
            let text = try ClusterInviteCommand.text(for: "b", hours: 1, status, keys)
            #expect(Invitation.read(text).map { "\($0.address)" } == address)
        }
    }
}

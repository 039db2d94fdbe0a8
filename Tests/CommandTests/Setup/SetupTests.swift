import ClusterStatus
import CommandArguments
import Certificates
import Foundation
import HTTPServer
import Raft
import SampleStatus
import Testing
import ZeroMQ

@testable import starling

/// From answers to files. The whole command runs under systemd: packaging/check_setup.py.
@Suite struct SetupTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    private func read(_ plan: SetupPlan, former: [Setting: String] = [:]) throws -> [Setting: String] {
        let text = SettingsText.make(for: plan.name, plan.settings(former: former))
        return try ConfigFile(path: directory.write(text, to: "server.yaml")).values
    }

    @Test("A server for a network of one's own listens where the others reach it")
    func plain() throws {
        let plan = SetupPlan(name: "a", address: "10.0.0.1")
        #expect(
            try read(plan) == [
                .plan: "/etc/starling/a.plan.json", .open: "yes", .peer: "10.0.0.1:7440", .client: "10.0.0.1:7460",
                .http: "*:7480", .backups: "/var/backups/starling",
            ])
        #expect(plan.page == "http://10.0.0.1:7480/")
    }

    @Test("A server with a certificate serves pages at port 443 of all addresses, and redirects from port 80")
    func secure() throws {
        var plan = SetupPlan(name: "b", address: "2001:db8::1")
        plan.publicAddress = PublicAddress("https://starling.example")
        plan.pages = .acme
        plan.start = .joining("10.0.0.1:7460")
        let values = try read(plan)
        #expect(values[.http] == "*:443" && values[.httpRedirect] == "*:80" && values[.peer] == "[2001:db8::1]:7440")
        #expect(values[.join] == "10.0.0.1:7460" && values[.plan] == nil)
        #expect(values[.acmeServer] == ServiceDefaults.letsEncrypt && values[.webCertificate] == nil)
        #expect("\(plan.httpAddress)" == "[2001:db8::1]:443" && plan.page == "https://starling.example/")
    }

    @Test("The command for further machines repeats the flags that apply to them, too")
    func sharedFlags() throws {
        var plan = SetupPlan(name: "a", address: "10.0.0.1")
        (plan.pages, plan.isForwarded) = (.proxy("10.0.0.9"), true)
        #expect(try SetupCommand.parse(["--yes"]).sharedFlags(plan) == " --yes --proxy 10.0.0.9 --forwarded")
        (plan.pages, plan.isForwarded) = (.acme, false)
        #expect(try SetupCommand.parse([]).sharedFlags(plan) == " --acme")
        // An earlier setup may have named the authority.
        (plan.acmeServer, plan.acmeEmail) = ("https://ca.example/dir", "a@b.example")
        let flags = " --acme --email a@b.example --acme-server https://ca.example/dir"
        #expect(try SetupCommand.parse([]).sharedFlags(plan) == flags)
    }

    @Test("Repeating setup finds the earlier answers, and keeps the operator's own edits")
    func repeated() throws {
        for pages in [
            SetupPlan.Pages.acme, .proxy("10.0.0.9,10.0.0.8"),
            .certificate("/etc/starling/x.pem", key: "/etc/starling/x.key"),
        ] {
            var plan = SetupPlan(name: "a", address: "10.0.0.1")
            (plan.publicAddress, plan.pages) = (PublicAddress("https://starling.example"), pages)
            let former = try read(plan, former: [.logLevel: "debug", .objectStoreKey: #"id:"\#tö%"#])
            #expect(former[.logLevel] == "debug" && former[.objectStoreKey] == #"id:"\#tö%"#)
            #expect(SetupPlan(name: "a", settings: former) == plan)
            #expect(try read(plan, former: former) == former)
        }
    }

    @Test("The generated file explains each setting, and the server accepts it")
    func comments() throws {
        let text = SettingsText.make(for: "a", [:])
        for setting in SettingsText.settings { #expect(text.contains("\n#\(setting.key):\n"), "\(setting.key)") }
        #expect(text.split(separator: "\n").allSatisfy { $0.hasPrefix("#") && $0.count <= 110 })
        #expect(try ConfigFile(path: directory.write(text, to: "server.yaml")).values.isEmpty)
    }

    @Test("The first server gets keys, which stay when the command is repeated; secrets are not for everybody")
    func files() throws {
        var plan = SetupPlan(name: "a", address: "10.0.0.1")
        plan.paths.settings = directory.path
        let first = try SetupFiles(plan, former: [:], nil, secret: "s3cret")
        #expect(first.files.map(\.reader) == [.service, .nobodyElse, .everybody, .service])
        #expect(first.changes == first.files)
        let written = try directory.write(first.files[3].text, to: "a.yaml")
        let former = try ConfigFile(path: written).values
        #expect(former[.setupSecret] == "s3cret")
        let again = try SetupFiles(plan, former: former, nil, secret: "another")
        #expect(again.files.map(\.path) == [written] && again.changes.isEmpty)
    }

    @Test("Certbot's certificate is taken over, and not renewed twice")
    func certbot() throws {
        let renewal =
            "version = 2.1.0\n[renewalparams]\nserver = https://ca.example/dir\nmanual_auth_hook = starling acme answer a\n"
        _ = try directory.write(renewal, to: "renewal/starling.example.conf")
        let foreign = try directory.write("[renewalparams]\nauthenticator = nginx\n", to: "renewal/shop.example.conf")
        let certificate = try PageCertificate.placeholder(for: "starling.example")
        for name in ["fullchain.pem", "privkey.pem"] {
            _ = try directory.write(certificate.text, to: "live/starling.example/\(name)")
        }
        #expect(Certbot.authority(for: "starling.example", in: directory.path) == "https://ca.example/dir")
        #expect(Certbot.authority(for: "shop.example", in: directory.path) == nil)
        let file = "\(directory.path)/data/own.pem"
        try FileManager.default.createDirectory(atPath: "\(directory.path)/data", withIntermediateDirectories: true)
        try Certbot.handOver("starling.example", to: file, in: directory.path)
        #expect(!FileManager.default.fileExists(atPath: file), "a new server would not start")
        _ = try directory.write("", to: "data/identity")
        // A repeated setup changes nothing more.
        for name in ["starling.example", "starling.example", "shop.example", "none.example"] {
            try Certbot.handOver(name, to: file, in: directory.path)
            #expect(try PageCertificate(certificate: file, key: file) == certificate)
        }
        let changed = try String(contentsOfFile: "\(directory.path)/renewal/starling.example.conf", encoding: .utf8)
        #expect(changed == renewal.replacing("[renewalparams]\n", with: "[renewalparams]\nautorenew = False\n"))
        #expect(try !String(contentsOfFile: foreign, encoding: .utf8).contains("autorenew"))
    }

    @Test("After a move, certbot's certificate for the former name is not installed any more")
    func formerNames() throws {
        var paths = ServicePaths()
        paths.settings = directory.path
        #expect(Certbot.isWanted("old.example", in: paths))
        _ = try directory.write("public-address: https://new.example\n", to: "a.yaml")
        #expect(Certbot.isWanted("old.example new.example", in: paths) && Certbot.isWanted("", in: paths))
        #expect(!Certbot.isWanted("old.example", in: paths))
    }

    @Test("Repeating setup replaces a certificate from certbot with the one that all servers share")
    func changeOver() throws {
        let former: [Setting: String] = [
            .peer: "10.0.0.1:7440", .publicAddress: "https://starling.example",
            .webCertificate: "/etc/starling/web/fullchain.pem", .webCertificateKey: "/etc/starling/web/privkey.pem",
        ]
        let plan = try #require(SetupPlan(name: "a", settings: former))
        let values = plan.settings(former: former)
        #expect(
            plan.pages == .acme && values[.acmeServer] == ServiceDefaults.letsEncrypt && values[.webCertificate] == nil)
    }

    @Test("Further servers are called by the next letters")
    func names() {
        var status = ClusterStatus.sample()
        #expect(status.unusedNames(2) == ["d", "e"] && status.unusedNames(-1).isEmpty)
        status.members.remove(at: 1)
        #expect(status.unusedNames(1) == ["b"])
    }

    @Test("An invitation names a member, even if the status comes from a server that has just been removed")
    func invitationAfterRemoval() throws {
        var status = ClusterStatus.sample()
        status.members.removeFirst()
        status["b"].member.publicKey = try CurveKeyPair.generate().publicKey.bytes
        status["b"].member.clientAddress = "192.0.2.2:7460"
        #expect(
            try ClusterInviteCommand.text(for: "d", hours: 1, status, try .generate()).hasPrefix("d@192.0.2.2:7460/"))
    }

    @Test("A site behind a load balancer remembers that, and passes it on to further machines")
    func forwarded() throws {
        var plan = SetupPlan(name: "a", address: "192.0.2.1")
        (plan.publicAddress, plan.pages, plan.isForwarded) = (PublicAddress("https://x.example"), .acme, true)
        let read = try #require(SetupPlan(name: "a", settings: plan.settings()))
        #expect(read.flags == " --acme --forwarded" && read.nameSurvey?.route == .forwarded)
        plan.isForwarded = false
        #expect(
            SetupPlan(name: "a", settings: plan.settings(former: read.settings()))?.nameSurvey?.route == .addressRecords
        )
    }

    @Test(
        "Wrong flags are refused before anything happens",
        arguments: [
            (["--name", "A B"], "a name is 1 to 63"), (["--machines", "0"], "--machines"),
            (["--acme", "--proxy", "10.0.0.1"], "one certificate"), (["--web-certificate", "x"], "belong together"),
            (["--email", "a@b"], "belong to --acme"),
            (["--backups", "/mnt/a", "--backup-store", "http://127.0.0.1/b"], "either --backups or --backup-store"),
            (["--backups", "backups"], "whole path"), (["--backups", "s3://b"], "give a bucket with --backup-store"),
            (["--object-store-key-file", "key"], "belong to --backup-store"),
            (["--reset", "--backups", "/mnt/a"], "--reset can be combined only with"),
            (["--dry-run", "--backups", "/home/ada/backups"], "only to /var/backups, /mnt, /media, /srv"),
            (["--dry-run", "--backups", "/srv/"], "such as /srv/starling"),
            (["--dry-run", "--backup-store", "http://127.0.0.1/b"], "the bucket needs a key"),
            (["--join", "b@10.0.0.1:7460/short", "--dry-run"], "not a complete invitation"),
            (["--dry-run", "--address", "192.0.2.77"], "is not an address of this machine"),
            (["--dry-run", "--public-address", "ftp://x"], "is not a site address"),
        ])
    func wrongFlags(flags: [String], part: String) async throws {
        let result = try await Program.run(["setup"] + flags, in: directory)
        #expect(result.code == 2 && result.errors.contains(part), "\(result.errors)")
    }
}

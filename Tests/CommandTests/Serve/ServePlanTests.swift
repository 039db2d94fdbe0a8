import Cluster
import Gateways
import Microblog
import Testing

@testable import starling

/// The settings of `serve`, without starting a server.
@Suite struct ServePlanTests {
    private let directory: TemporaryDirectory

    init() throws {
        directory = try TemporaryDirectory()
        _ = try ClusterPlan(try ServerPlacement.parse(list: "a=10.0.0.1:7440")).write(to: "\(directory.path)/plan")
    }

    private func settings(_ more: [Setting: String]) throws -> Settings {
        let flags = [Setting.name: "a", .data: "\(directory.path)/data", .open: "yes"].merging(more) { $1 }
        return try Settings(flags: flags, config: nil, environment: ["HOME": directory.path])
    }

    private func plan(_ more: [Setting: String]) async throws -> ServePlan {
        try await ServePlan(try settings(more.merging([.plan: "\(directory.path)/plan/a.plan.json"]) { $1 }))
    }

    @Test("A server that others can reach waits for its admin, unless anyone can write")
    func strangers() async throws {
        let local: [Setting: String] = [.http: "127.0.0.1:7480", .client: "127.0.0.1:7460"]
        let ways: [[Setting: String]] = [
            [.http: "*:7480"], [.client: "*:7460"], [.publicAddress: "https://club.example"],
            [.trustedProxies: "127.0.0.1"],
        ]
        #expect(try await !plan(local).gateway.microblog.needsAdmin)
        for way in ways {
            let settings = local.merging(way) { $1 }
            #expect(try await plan(settings).gateway.microblog.needsAdmin, "\(way)")
            let classroom = try await plan(settings.merging([.open: "no", .anyoneCanWrite: "yes"]) { $1 }).gateway
            #expect(classroom.anyoneCanWrite && !classroom.microblog.needsAdmin, "\(way)")
        }
        let error = await #expect(throws: CLIError.self) { try await plan([.curve: "no"]) }
        #expect(error?.text.contains("--anyone-can-write") == true)
    }

    @Test("Links in the log lead to an address that browsers can open")
    func links() async throws {
        #expect(try await plan([:]).page(port: 7480) == "http://10.0.0.1:7480")
        for host in ["*", "0.0.0.0", "[::]"] {
            #expect(try await plan([.http: "\(host):7481"]).page(port: 7481) == "http://10.0.0.1:7481")
        }
        #expect(try await plan([.http: "127.0.0.1:0"]).page(port: 7482) == "http://127.0.0.1:7482")
    }

    @Test("A server without its data says that its disk may be missing, and is tried again")
    func missingData() async throws {
        let problem = await #expect(throws: CLIError.self) { try await ServePlan(try settings([:])) }
        #expect(problem?.exitCode == .failed)
        #expect(problem?.text.contains("\(directory.path)/data is empty") == true)
        #expect(problem?.text.contains("mount the disk with its data") == true)
        // A disk of its own has this folder.
        _ = try directory.write("", to: "data/lost+found/x")
        let same = await #expect(throws: CLIError.self) { try await ServePlan(try settings([:])) }
        #expect(same?.text == problem?.text)
    }

    @Test("All wrong settings are named at once, and each once")
    func allProblems() async throws {
        let wrong = [
            Setting.http: "7480", .logLevel: "loud", .segmentMebibytes: "0", .publicAddress: "here", .join: "x:1",
            .webCertificate: "x.pem",
        ]
        let problem = await #expect(throws: CLIError.self) { try await plan(wrong) }
        #expect(problem?.exitCode == .wrongUsage)
        let lines = problem?.text.split(separator: "\n") ?? []
        #expect(lines.count == wrong.count, "\(lines)")
        for part in [
            "--http: \"7480\" is not HOST:PORT, as in 127.0.0.1:7460: the host is missing",
            "--log-level must be one of trace",
            "--segment-mebibytes must be a whole number from 1 to 1024",
            "--public-address: \"here\" is not a site address",
            "give either --plan or --join", "web-certificate and web-certificate-key belong together",
        ] {
            #expect(lines.count { $0.contains(part) } == 1, "\(part): \(lines)")
        }
    }

    @Test("Two addresses of one server have different ports")
    func samePort() async throws {
        for other in ["10.0.0.1:7460", "*:7460"] {
            let problem = await #expect(throws: CLIError.self) { try await plan([.http: other]) }
            #expect(problem?.text.contains("the server listens for clients at 10.0.0.1:7460 already") == true)
        }
        _ = try await plan([.http: "127.0.0.1:7460"])
    }
}

import Foundation
import Testing
import ZeroMQ

@testable import StarlingClient

@Suite("The client file")
struct ClientFileTests {
    @Test("gives the servers and their keys")
    func good() throws {
        let key = try CurveKeyPair.generate().publicKey
        let text = """
            {"cluster": "00000000deadbeef", "servers": [
              {"name": "a", "client": "10.0.0.1:7460", "http": "10.0.0.1:7480", "publicKey": "\(key.z85)"},
              {"name": "b", "client": "h:1", "http": "h:2"}]}
            """
        let file = try ClientFile(json: Array(text.utf8))
        #expect(file.cluster == 0xDEAD_BEEF)
        #expect(file.endpoints == [ServerEndpoint("10.0.0.1:7460", publicKey: key), ServerEndpoint("h:1")])
        #expect(file.servers.map(\.name) == ["a", "b"] && file.servers[0].http == "10.0.0.1:7480")
    }

    @Test("is the one that the environment names, or else the demo's")
    func found() throws {
        let home = FileManager.default.temporaryDirectory.appending(path: "client-file-\(UUID())")
        defer { try? FileManager.default.removeItem(at: home) }
        let folder = home.appending(path: ".config/starling")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        #expect(throws: ClientFile.Invalid.self) { try ClientFile.defaultPath(["HOME": home.path], machine: "/none") }
        let machine = home.appending(path: "client.json").path
        try Data().write(to: URL(fileURLWithPath: machine))
        #expect(try ClientFile.defaultPath(["HOME": home.path], machine: machine) == machine)
        let saved = #"{"client-file": "/demo/client.json", "saved-by": "starling demo", "servers": ["127.0.0.1:7460"]}"#
        try Data(saved.utf8).write(to: folder.appending(path: "context.json"))
        #expect(try ClientFile.defaultPath(["HOME": home.path], machine: machine) == "/demo/client.json")
        #expect(try ClientFile.defaultPath(["XDG_CONFIG_HOME": "\(home.path)/.config"]) == "/demo/client.json")
        #expect(try ClientFile.defaultPath(["HOME": home.path, "STARLING_CLIENT_FILE": "c.json"]) == "c.json")
    }

    @Test("of a demo that was killed is not used")
    func killedDemo() async throws {
        let home = FileManager.default.temporaryDirectory.appending(path: "client-file-\(UUID())")
        defer { try? FileManager.default.removeItem(at: home) }
        try FileManager.default.createDirectory(at: home.appending(path: "starling"), withIntermediateDirectories: true)
        func save(pid: Int32) throws {
            let saved = #"{"client-file": "/demo/client.json", "saved-by": "starling demo", "pid": \#(pid)}"#
            try Data(saved.utf8).write(to: home.appending(path: "starling/context.json"))
        }
        try save(pid: getpid())
        #expect(try ClientFile.defaultPath(["XDG_CONFIG_HOME": home.path]) == "/demo/client.json")
        let over = Process()
        over.executableURL = URL(fileURLWithPath: "/bin/true")
        try over.run()
        over.waitUntilExit()
        try save(pid: over.processIdentifier)
        #expect(throws: ClientFile.Invalid.self) {
            try ClientFile.defaultPath(["XDG_CONFIG_HOME": home.path], machine: "/none")
        }
    }

    @Test("is read from its path")
    func path() throws {
        let file = FileManager.default.temporaryDirectory.appending(path: "client-file-\(UUID()).json")
        defer { try? FileManager.default.removeItem(at: file) }
        let text = #"{"cluster":"0000000000000001","servers":[{"name":"a","client":"h:1"}]}"#
        try Data(text.utf8).write(to: file)
        #expect(try ClientFile(path: file.path) == ClientFile(json: Array(text.utf8)))
        #expect(throws: ClientFile.Invalid.self) { try ClientFile(path: "\(file.path).gone") }
    }

    @Test(
        "is refused if it is invalid",
        arguments: [
            "", "[]", #"{"cluster":"1","servers":[]}"#, #"{"cluster":"0000000000000001","servers":[]}"#,
            #"{"cluster":"0000000000000001","servers":[{"name":"a","client":"nowhere"}]}"#,
            #"{"cluster":"0000000000000001","servers":[{"name":"a","client":"h:1","publicKey":"short"}]}"#,
        ])
    func bad(_ text: String) {
        #expect(throws: ClientFile.Invalid.self) { try ClientFile(json: Array(text.utf8)) }
    }

    @Test(
        "is refused with the reason if it has another format or is incomplete",
        arguments: [
            (#"{"format":"starling-operator-key","cluster":"0000000000000001"}"#, "that it is a starling-operator-key"),
            (#"{"cluster":"0000000000000001","servers":[{"name":"#, "it is cut short"),
            ("hello", "it is not a valid JSON object"),
            (#"{"cluster":"0000000000000001"}"#, #""servers" is missing"#),
            (#"{"cluster":1,"servers":[]}"#, #""cluster" has an invalid value"#),
        ])
    func words(text: String, words: String) {
        do throws(ClientFile.Invalid) {
            _ = try ClientFile(json: Array(text.utf8))
            Issue.record("it was taken")
        } catch {
            #expect(error.description.hasSuffix(words), "\(error)")
        }
    }
}

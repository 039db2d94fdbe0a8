import Foundation
import Repository
import StarlingClient
import Testing
import TupleSpace
import ZeroMQ

/// The client in Python, written from the specification alone, against the same servers.
@Suite("The Python client")
struct PythonClientTests {
    private static let python = "/usr/bin/python3"
    private static let folder = Repository.url("Examples/python")

    private static func run(_ arguments: [String]) throws -> (status: Int32, output: String) {
        let process = Process()
        let pipe = Pipe()
        // It has a limit, whatever it waits for.
        process.executableURL = URL(fileURLWithPath: "/usr/bin/timeout")
        process.arguments = ["--kill-after=5", "240", python, "-B"] + arguments
        process.currentDirectoryURL = folder
        process.standardOutput = pipe
        process.standardError = pipe
        try process.run()
        let output = pipe.fileHandleForReading.readDataToEndOfFile()
        process.waitUntilExit()
        return (process.terminationStatus, String(decoding: output, as: UTF8.self))
    }

    private let expected = """
        written: 3
        newest: ['job', 2, {'size': 1.5}]
        working on ['job', 0, {'size': 1.5}]
        working on ['job', 1, {'size': 1.5}]
        working on ['job', 2, {'size': 1.5}]
        left: 0
        nothing: None

        """

    @Test("runs its example with and without encryption", arguments: [false, true])
    func example(_ encrypted: Bool) async throws {
        let keys = encrypted ? try CurveKeyPair.generate() : nil
        let cluster = try TestCluster(servers: 2, keys: keys)
        defer { cluster.stop() }
        let key = keys.map { [$0.publicKey.z85] } ?? []
        let result = try await onThread {
            try Self.run(["example.py", cluster.endpoints[0].address.description] + key)
        }
        #expect(result.output == expected)
        #expect(result.status == 0)
        #expect(cluster.machine.sessionCount == 0)
    }

    @Test("is as short as the protocol's page promises") func length() throws {
        let text = try String(contentsOf: Self.folder.appending(path: "starling_client.py"), encoding: .utf8)
        #expect(text.split(separator: "\n", omittingEmptySubsequences: false).count <= 212)
    }

    @Test("continues paging after a page without matches, in both directions")
    func readsOn() async throws {
        let script = """
            from starling_client import *
            space, asked = Starling.__new__(Starling), []
            def answer(query):
                asked.append(query)
                return Reader(b"\\x0c" + struct.pack("<Q", 7) if len(asked) < 3 else b"\\4\\0" + bytes(4))
            space.query = answer
            for newest, end in ((False, {"after": 7}), (True, {"before": 7})):
                asked.clear()
                assert space.read_all("s", [ANY], newest=newest) == []
                assert asked[1:] == [b"\\2\\1s" + page(100, newest, **end) + template([ANY])] * 2
            """
        let result = try await onThread { try Self.run(["-c", script]) }
        #expect(result.status == 0, "\(result.output)")
    }

    @Test("finds the servers and their keys in the file that the demo saved")
    func demo() async throws {
        let keys = try CurveKeyPair.generate()
        let cluster = try TestCluster(servers: 1, keys: keys)
        defer { cluster.stop() }
        let script = """
            import tempfile
            from starling_client import *
            os.environ.pop("STARLING_CLIENT_FILE", None)
            with tempfile.TemporaryDirectory() as home:
                os.environ["XDG_CONFIG_HOME"], folder = home, Path(home, "starling")
                folder.mkdir()
                (folder / "context.json").write_text(json.dumps({"client-file": f"{home}/client.json"}))
                server = {"client": "\(cluster.endpoints[0].address)", "publicKey": r"\(keys.publicKey.z85)"}
                Path(home, "client.json").write_text(json.dumps({"servers": [server]}))
                with Starling() as space: print(space.count("s", [ANY]))
            """
        let result = try await onThread { try Self.run(["-c", script]) }
        #expect(result.output == "0\n")
    }

    @Test("keeps its session alive")
    func keepAlive() async throws {
        let cluster = try TestCluster(servers: 1)
        defer { cluster.stop() }
        let script = """
            from starling_client import *
            with Starling("\(cluster.endpoints[0])", patience=60) as space: space.keep_alive()
            """
        let result = try await onThread { try Self.run(["-c", script]) }
        #expect(result.status == 0, "\(result.output)")
    }

    @Test("keeps its session while it waits for a job, even if its server restarts")
    func waits() async throws {
        let cluster = try TestCluster(servers: 2)
        defer { cluster.stop() }
        let script = """
            from starling_client import *
            with Starling("\(cluster.endpoints[0])", session_seconds=1) as space:
                with space.take("jobs", [ANY], timeout=120) as held: print(held.tuple)
            """
        async let result = onThread { try Self.run(["-c", script]) }
        func keepAlives(_ more: Int) async throws {
            let (wanted, deadline) = (cluster.counters.keepAlives + more, ContinuousClock.now + .seconds(60))
            while cluster.counters.keepAlives < wanted {
                try #require(ContinuousClock.now < deadline, "its session would have ended")
                try await Task.sleep(for: .milliseconds(20))
            }
        }
        try await keepAlives(2)
        // From the first it goes to the other, and back.
        for server in [0, 1] {
            cluster.set(server) { $0.isAlive = false }
            try await Task.sleep(for: .milliseconds(50))
            cluster.set(server) { $0.isAlive = true }
            try await keepAlives(2)
        }
        let client = try StarlingClient(servers: cluster.endpoints)
        _ = try await client.write(Tuple([.string("job")]), to: "jobs")
        await client.close()
        #expect(try await result.output == "['job']\n")
    }

    @Test("waits for a large reply over a slow link")
    func slowLink() async throws {
        let cluster = try TestCluster(servers: 1)
        defer { cluster.stop() }
        let script = """
            import socket, threading, time
            from starling_client import *
            def pump(source, target, rate):
                while data := source.recv(8192): target.sendall(data); time.sleep(len(data) / rate)
            def carry(door):
                while near := door.accept()[0]:
                    near.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 16384)
                    far = socket.create_connection(("127.0.0.1", \(cluster.endpoints[0].address.port)))
                    far.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 16384)
                    threading.Thread(target=pump, args=(near, far, 1e9), daemon=True).start()
                    threading.Thread(target=pump, args=(far, near, 2e5), daemon=True).start()
            door = socket.create_server(("127.0.0.1", 0))
            threading.Thread(target=carry, args=(door,), daemon=True).start()
            with Starling("\(cluster.endpoints[0])") as near: near.write("s", ["x" * 800_000])
            with Starling(f"127.0.0.1:{door.getsockname()[1]}") as far:
                print(len(far.read("s", [ANY])[0]), far.turn)
            """
        let result = try await onThread { try Self.run(["-c", script]) }
        #expect(result.output == "800000 0\n")
    }

    @Test("does everything once though much is lost, and gives back what it did not finish")
    func losses() async throws {
        let cluster = try TestCluster(servers: 2)
        defer { cluster.stop() }
        cluster.setAll { $0.lostReplies = 5 }
        let script = """
            from starling_client import *
            with Starling("\(cluster.endpoints[0])", patience=60) as space:
                for n in range(40):
                    space.write("s", ["n", n, -5, 2.5, None, True, b"\\0", "\u{e9}", [1, [2]]])
                try:
                    with space.take("s", ["n"] + [ANY] * 8) as held:
                        assert held.tuple == ["n", 0, -5, 2.5, None, True, b"\\0", "\u{e9}", [1, [2]]], held.tuple
                        raise KeyError
                except KeyError: pass
                assert space.count("s", ["n"] + [ANY] * 8) == 40
                try: space.write("", [1])
                except StarlingError as error: print(error.code)
            """
        let result = try await onThread { try Self.run(["-c", script]) }
        #expect(result.output == "invalid-space\n")
        #expect(cluster.machine.tupleCount == 40)
    }
}

import Testing

@Suite("Takes over TLS")
struct EncryptedTakeTests {
    /// urllib sends `Connection: close`, reads the body's length, and closes without reading the end of TLS.
    private static let takes = """
        import json, ssl, sys, urllib.error, urllib.request
        def post(route, body):
            request = urllib.request.Request(f"https://{sys.argv[1]}/v1/spaces/s/{route}", json.dumps(body).encode(), {"Content-Type": "application/json"})
            try:
                with urllib.request.urlopen(request, context=ssl._create_unverified_context()) as response:
                    return json.load(response)
            except urllib.error.HTTPError as error:
                return error.code
        for number in range(10):
            post("tuples", {"tuple": [number]})
        taken = [post("take", {"template": [None]})["tuple"][0] for _ in range(10)]
        print(taken, post("read", {"template": [None], "timeout": 1}))
        """

    @Test("A client that closes its connection right after the response keeps its tuple")
    func closesAtOnce() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        for arguments in [["authority", "--out", "ca"], ["node", "--authority", "ca", "--plan", "plan/a.plan.json"]] {
            try #require(try await cluster.run(["cert"] + arguments).code == 0)
        }
        try cluster.start("a", ["--web-certificate", "plan/a.cert.pem", "--web-certificate-key", "plan/a.key.pem"])
        try await cluster.waitUntil("a", says: "secret=")
        let result = try await Program.run(
            at: "/usr/bin/python3", ["-c", Self.takes, cluster.httpAddress("a")], in: cluster.directory)
        #expect(result.output == "\(Array(0..<10)) 404\n", "\(result)")
    }
}

import HTTPServer
import Repository
import StarlingThreads
import Testing

@Suite("A session ticket")
struct SessionTicketTests {
    @Test("is useless on the next day, although the certificate stays")
    func nextDay() async throws {
        let folder = try OpenSSLFolder()
        try await EchoServer.run(.encrypted) { server in
            for (hour, option, session) in [(1, "out", "New"), (23, "in", "Reused"), (24, "in", "New")] {
                _ = server.certificate?.check(now: UInt64(hour * 3_600))
                let output = try await blocking { () throws in
                    try folder.run("s_client -tls1_2 -connect 127.0.0.1:\(server.port) -sess_\(option) ticket")
                }
                #expect(output.contains("\(session), TLS"), "at hour \(hour)")
            }
        }
    }
}

import HTTPMessages
import Testing

@testable import HTTPServer

@Suite("The rules for slow clients")
struct SlowClientRuleTests {
    @Test("a client that trickles bytes is too slow, but a phone on a bad connection is not")
    func speed() {
        var speed = MinimumSpeed()
        func isMissed(moving count: Int) -> Bool {
            speed.note(moved: count)
            return speed.isMissed(after: MinimumSpeed.period / 2)
        }
        #expect([0, MinimumSpeed.bytes].map(isMissed) == [false, false], "nothing for a minute, and then it goes on")
        #expect([10, 10].map(isMissed) == [false, true])
    }

    private func uploading(_ headers: String = "") -> SimulatedConnection {
        let connection = SimulatedConnection()
        connection.send("POST / HTTP/1.1\r\nContent-Length: 9000000\r\n\(headers)\r\n")
        return connection
    }

    @Test("keepalive spares a client that still sends its request, and watches one that waits for the response")
    func silence() {
        let connection = SimulatedConnection()
        for (part, seconds) in [("POST / HTTP/1.1\r\n", 70), ("Content-Length: 2\r\n\r\na", 115)] {
            connection.send(part)
            connection.wait(.seconds(seconds))
            #expect(!connection.hasKeepAlive)
        }
        connection.send("b")
        #expect(connection.read() == .success(Array("ab".utf8)) && connection.hasKeepAlive)
    }

    @Test("a body that comes a byte at a time is not waited for for ever")
    func slowBody() {
        let connection = uploading()
        for _ in 0..<11 {
            connection.wait(.seconds(10))
            connection.send("a")
            #expect(connection.read() == .success(Array("a".utf8)))
        }
        connection.wait(.seconds(10))
        #expect(connection.read() == .failure(.slowBody) && connection.isOpen)
        connection.wait(.seconds(5))
        #expect(!connection.isOpen)
    }

    @Test("time in which the server does not read counts for nobody")
    func busyServer() {
        let connection = uploading()
        let part = [UInt8](repeating: 0, count: GatewayLimits.bufferedBytes)
        connection.feed(.received(part))
        connection.wait(.seconds(2_000))
        #expect(connection.read() == .success(part) && connection.isOpen)
    }

    @Test("a client that waits until it may send its body is not slow")
    func waitsForServer() {
        let connection = uploading("Expect: 100-continue\r\n")
        connection.wait(.seconds(200))
        #expect(connection.read() == nil && connection.output == "HTTP/1.1 100 Continue\r\n\r\n")
        connection.wait(.seconds(1))
        connection.send("a")
        #expect(connection.reads == [.success(Array("a".utf8))])
    }

    @Test(
        "a handler that reads only after its response has begun does not wait for ever for a client that expects 100 Continue"
    )
    func tooLateToContinue() {
        let connection = uploading("Expect: 100-continue\r\n")
        connection.respond(Response(status: .ok, body: ResponseBody { _ in }))
        #expect(connection.read() == nil)
        connection.wait(MinimumSpeed.period)
        #expect(connection.reads == [.failure(.slowBody)] && !connection.output.contains("Continue"))
    }

    @Test("a head that grows by a byte now and then does not keep its connection")
    func slowHead() {
        let connection = SimulatedConnection()
        connection.send("GET / HTTP/1.1\r\nX-Long: ")
        for _ in 0..<GatewayLimits.idleSeconds / 5 {
            #expect(connection.isOpen)
            connection.send("a")
            connection.wait(.seconds(5))
        }
        #expect(!connection.isOpen)
    }

    @Test(
        "a client that reads nothing loses its connection, and one that reads slowly does not", arguments: [0, 1_000])
    func slowReader(bytesInTenSeconds: Int) {
        let connection = SimulatedConnection()
        connection.room = 0
        connection.send("GET / HTTP/1.1\r\n\r\n")
        connection.respond(Response(status: .ok, body: ResponseBody(bytes: [UInt8](repeating: 0, count: 1 << 20))))
        for _ in 0..<30 {
            connection.wait(.seconds(10))
            connection.drain(bytesInTenSeconds)
        }
        #expect(connection.closedByReset == (bytesInTenSeconds == 0 ? true : nil))
    }

    @Test("a client has time to finish its body after an early last response, so that no reset destroys that response")
    func lingers() {
        let connection = uploading("Connection: close\r\n")
        connection.respond()
        connection.wait(Deadlines.dropping - .milliseconds(1))
        #expect(connection.isOpen && connection.isOutputFinished)
        connection.wait(.milliseconds(1))
        #expect(connection.closedByReset == false)
    }

    @Test("only a limited number of bytes is dropped, and never the body of the next request")
    func bounds() {
        let connection = SimulatedConnection()
        connection.send(
            "POST /1 HTTP/1.1\r\nContent-Length: 2\r\n\r\nab"
                + "POST /2 HTTP/1.1\r\nContent-Length: \(1 << 30)\r\n\r\ncd")
        connection.respond()
        #expect(connection.requests.map(\.path) == ["/1", "/2"])
        #expect(connection.read() == .success(Array("cd".utf8)), "the answer was the first request's")
        connection.respond()
        let part = [UInt8](repeating: 0, count: 1 << 20)
        for _ in 0..<GatewayLimits.droppedBytes / part.count { connection.feed(.received(part)) }
        #expect(connection.isOpen)
        connection.send("x")
        #expect(!connection.isOpen)
    }
}

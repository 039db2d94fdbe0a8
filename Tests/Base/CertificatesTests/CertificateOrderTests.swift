import Foundation
import Synchronization
import TestReceiver
import Testing

@testable import Certificates

@Suite("Certificate orders")
struct CertificateOrderTests {
    /// What the servers of a site answer. Other names lead elsewhere.
    private final class Site: Sendable {
        let answers = Mutex<[String: String]>([:])
        let names: [String]

        init(_ names: String...) { self.names = names }

        @Sendable func fetch(_ name: String, _ token: String) -> String? {
            names.contains(name) ? answers.withLock { $0[token] } : nil
        }
    }

    private static let account = AuthorityAccount(ofServer: Array(repeating: 7, count: 32))

    private func order(at authority: FakeAuthority, of site: Site) -> CertificateOrder {
        CertificateOrder(
            at: FakeAuthority.directory, by: Self.account, email: "a@example.org", pause: .zero, send: authority.send
        ) { token, text in site.answers.withLock { $0[token] = text } }
    }

    @Test("get a certificate for the name, and for former names that still point to this site")
    func names() async throws {
        let site = Site("new.example", "old.example")
        let authority = FakeAuthority(fetch: site.fetch)
        var order = order(at: authority, of: site)
        let certificate = try await order.certificate(for: "new.example", and: ["old.example", "sold.example"])
        #expect(certificate.hosts == ["new.example", "old.example"])
        #expect(certificate.covers("new.example") && !certificate.isSelfSigned)
        #expect(authority.orders == [["new.example", "old.example", "sold.example"], ["new.example", "old.example"]])
        // It is read again as it was written.
        #expect(try PageCertificate(certificate.text, place: "x") == certificate)
    }

    @Test("fail with the authority's reason if the name leads elsewhere")
    func elsewhere() async throws {
        let site = Site("old.example")
        let authority = FakeAuthority(fetch: site.fetch)
        var order = order(at: authority, of: site)
        do throws(AuthorityProblem) {
            _ = try await order.certificate(for: "new.example", and: ["old.example"])
            Issue.record("a stranger got a certificate")
        } catch {
            #expect(
                error.description
                    == "the authority could not check that new.example leads here: new.example says something else")
        }
        #expect(authority.issued == 0)
    }

    @Test("fail instead of dropping the former names when the authority has an internal error")
    func outOfOrder() async throws {
        let site = Site("new.example", "old.example")
        let authority = FakeAuthority(fetch: site.fetch)
        let isBroken = Mutex(true)
        var order = CertificateOrder(
            at: FakeAuthority.directory, by: Self.account, email: nil, pause: .zero,
            send: { method, url, body in
                guard url.hasSuffix("/orders"), isBroken.withLock({ $0 }) else {
                    return try await authority.send(method, url, body)
                }
                return (500, [], Array(#"{"type":"urn:ietf:params:acme:error:serverInternal","detail":"busy"}"#.utf8))
            },
            answer: { token, text in site.answers.withLock { $0[token] = text } })
        do throws(AuthorityProblem) {
            _ = try await order.certificate(for: "new.example", and: ["old.example"])
            Issue.record("a broken authority issued a certificate")
        } catch { #expect(error == AuthorityProblem("the authority answers 500: busy")) }
        isBroken.withLock { $0 = false }
        let certificate = try await order.certificate(for: "new.example", and: ["old.example"])
        #expect(certificate.hosts == ["new.example", "old.example"])
    }

    @Test("drop only the former names that the authority refuses, or never checks")
    func refusedNames() async throws {
        let site = Site("new.example", "old.example", "slow.example")
        let authority = FakeAuthority(fetch: site.fetch)
        let refusal = #"""
            {"type":"urn:ietf:params:acme:error:rejectedIdentifier","detail":"no",
            "subproblems":[{"identifier":{"type":"dns","value":"bad.example"}}]}
            """#
        let refusals = Mutex(0)
        var order = CertificateOrder(
            at: FakeAuthority.directory, by: Self.account, email: nil, pause: .zero,
            send: { method, url, body in
                var reply = try await authority.send(method, url, body)
                if url.hasSuffix("/orders"), authority.orders.last?.contains("bad.example") == true {
                    refusals.withLock { $0 += 1 }
                    (reply.status, reply.body) = (400, Array(refusal.utf8))
                } else if url.hasSuffix("/slow.example") {
                    let text = String(decoding: reply.body, as: UTF8.self)
                    reply.body = Array(text.replacing(#""status":"valid""#, with: #""status":"pending""#).utf8)
                }
                return reply
            },
            answer: { token, text in site.answers.withLock { $0[token] = text } })
        let others = ["old.example", "bad.example", "slow.example"]
        let certificate = try await order.certificate(for: "new.example", and: others)
        #expect(certificate.hosts == ["new.example", "old.example"])
        #expect(refusals.withLock { $0 } == 1)
    }

    @Test("report the authority's Retry-After, and report a server that is not an ACME authority")
    func refusals() async throws {
        func problem(_ send: @escaping CertificateOrder.Send) async -> AuthorityProblem? {
            var order = CertificateOrder(
                at: "https://x.example", by: Self.account, email: nil, pause: .zero, send: send, answer: { _, _ in })
            do throws(AuthorityProblem) {
                _ = try await order.certificate(for: "starling.example")
                return nil
            } catch { return error }
        }
        let busy = await problem { method, _, _ in
            let directory = #"{"newNonce":"n","newAccount":"a","newOrder":"o"}"#
            guard method == "POST" else { return (200, [("Replay-Nonce", "1")], Array(directory.utf8)) }
            let refusal = #"{"type":"urn:ietf:params:acme:error:rateLimited","detail":"too many"}"#
            return (429, [("Retry-After", "3600")], Array(refusal.utf8))
        }
        #expect(busy == AuthorityProblem("the authority answers 429: too many", pause: .seconds(3_600)))
        let stranger = await problem { _, _, _ in (200, [], Array("<html>".utf8)) }
        #expect(
            stranger?.description
                == "https://x.example is not an ACME certificate authority: the directory cannot be read")
    }

    /// Orders at an authority whose replies at these paths are not ready until the order has paused for `seconds`.
    private func slowOrder(
        at paths: [String], seconds: Int, retryAfter: String?, status: Int = 200
    ) async -> (pauses: [Int], problem: AuthorityProblem?) {
        let site = Site("new.example")
        let authority = FakeAuthority(fetch: site.fetch)
        let pauses = Mutex<[Int]>([])
        var order = CertificateOrder(
            at: FakeAuthority.directory, by: Self.account, email: nil, pause: .seconds(2),
            send: { method, url, body in
                var reply = try await authority.send(method, url, body)
                guard paths.contains(where: { url.contains($0) }), pauses.withLock({ $0.reduce(0, +) }) < seconds else {
                    return reply
                }
                let state = paths.contains("/name/") ? "pending" : "processing"
                let text = String(decoding: reply.body, as: UTF8.self).replacing("\"valid\"", with: "\"\(state)\"")
                reply.headers.append(("Date", "Mon, 21 Dec 2026 04:00:00 GMT"))
                if let retryAfter { reply.headers.append(("Retry-After", retryAfter)) }
                return (status, reply.headers, Array(text.utf8))
            },
            answer: { token, text in site.answers.withLock { $0[token] = text } })
        order.authority.sleep = { pause in pauses.withLock { $0.append(Int(pause.components.seconds)) } }
        var problem: AuthorityProblem?
        do throws(AuthorityProblem) { _ = try await order.certificate(for: "new.example") } catch { problem = error }
        return (pauses.withLock { $0 }, problem)
    }

    @Test("wait as long as Retry-After says", arguments: ["90", "Mon, 21 Dec 2026 04:01:30 GMT"])
    func patience(retryAfter: String) async {
        let checked = await slowOrder(at: ["/challenge/", "/name/"], seconds: 180, retryAfter: retryAfter)
        #expect(checked.pauses == [90, 90] && checked.problem == nil)
        let issued = await slowOrder(at: ["/finalize/", "/order/"], seconds: 180, retryAfter: retryAfter)
        #expect(issued.pauses == [2, 90, 90] && issued.problem == nil)
        let busy = await slowOrder(at: ["/order/"], seconds: 60, retryAfter: retryAfter, status: 503)
        #expect(busy.pauses == [2, 90] && busy.problem == nil)
        let closed = await slowOrder(at: [FakeAuthority.directory], seconds: 60, retryAfter: retryAfter, status: 503)
        #expect(closed.problem?.pause == .seconds(90))
    }

    @Test(
        "give up after ten minutes, or after one if the authority asks for no time",
        arguments: [("86400", 120, 5), (String?.none, 2, 30)])
    func impatience(retryAfter: String?, pause: Int, count: Int) async {
        let (pauses, problem) = await slowOrder(at: ["/challenge/", "/name/"], seconds: .max, retryAfter: retryAfter)
        #expect(pauses == Array(repeating: pause, count: count))
        #expect(problem == AuthorityProblem("the authority did not finish validating new.example"))
    }

    @Test("come from the same account each time")
    func account() throws {
        // An upgrade must keep the account, so the derivation may never change.
        #expect(try Self.account.thumbprint == "LlhrhW6lvwAKtiv8tHe-fwYXVbw3JomorqV9z_V2KDs")
        #expect(try AuthorityAccount(ofServer: Array(repeating: 8, count: 32)).thumbprint != Self.account.thumbprint)
    }
}

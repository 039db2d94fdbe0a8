import Foundation
import Testing

@testable import Federation

@Suite("Signatures of requests")
struct SignatureTests {
    /// 2026-12-20 08:00:00, in seconds.
    private static let time: UInt64 = 1_797_753_600
    private static let date = "Sun, 20 Dec 2026 08:00:00 GMT"
    private static let body = Array(#"{"type":"Like"}"#.utf8)

    /// The key and the signatures below were made by apsig 0.6.0, which signs the path without the query.
    private static let publicKey = """
        -----BEGIN PUBLIC KEY-----
        MIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEA2Q1oSkisboMIshUIi86J
        KgMtb6OXz+dYTCNzL0lDEWi1ofZ9pk+nHB4fPyny3cREoBzjhQHjaMRM3SWa3qtz
        Uej2MMYqglIgR36vkydvDj0dU5aJQYxjQPawbWxOkn9pKh4IHwKcXk5SpXj7F7wA
        xrVTvz5D/IiWvnh1znCAqDTyTrIdlwZ7zowMEf8xGHCZ8lsB+qW8dee9cy+mhU9j
        oKoNvkR39DuWMwE47ORD3hr6N8jGQajnFs2zPkjsqGUlOxd+EFWvnaA+zfm6eMFW
        snhU3Gle4gxkenAdL2b7siQgAFqDC4rpPNCQchEZDOkO+qzlYRGnJ5sNwwmKNf0G
        yQIDAQAB
        -----END PUBLIC KEY-----
        """
    private static let posted = """
        keyId="https://b.example/bea#main-key",algorithm="rsa-sha256",headers="(request-target) date host digest",signature="\
        QlXCI3CO08FDpsPoYyLKM+iype1yz/sDYuS4ZZZaw0pG2qWcI9+NTB4rHYdGlLCMqhIMTNnsh2ug5FW0CcCgghry2KVrGXzhfGp+DbPfgN0tFZW2SdmvmxpV7e2xCe60\
        oJ8lzer/vypHBaMgv8QaJ6sLNbrg5kqWTVdWARilM66hfV5b8T9hXIiXpJugY8TfQWdz2uTfYCA2UQr/UQaNHzIp99y3dYlCZ2y8TKPffA5fHep5eDQhEUveXXBrOdea\
        yMo5DLuF/I9e18R2w7zMsFQWVdRuT2yOu291+D8jgnwPrFGLvR9qa/WokgGHaEIfjKHP1goD2M/nf5Gu8/++iA=="
        """
    private static let fetched = """
        keyId="https://b.example/bea#main-key",algorithm="rsa-sha256",headers="(request-target) date host",signature="\
        miGoFPKPS+lJvcQ2DAIeEKu5oJ7OZ4oL0gg3mM0VRi1W7QS0bmflnuhY5Bn/+i0zmUrAZ7qPrZaqC5WFVnjBwtVQlv+kGI+m7kwsKQgo2GG3iuwjMl27oz8M/eBWECg4\
        gz8LQ3sahay9+sawgA5ABidQyNthOUotM+Qdn13CzHCVX4TrII2kTLihyWCR6g4teJFJoISqNHMrRCEs2FlZPA1uxpgJbedMFQUdfS3c3akddmVY746ipyMIJovKTIFK\
        4qDLsbhNSsYjTLVgyBWtjdG/WCQ/5MAg8A6Z4teuFIbmFgvXucArUE7qF+fd/N5rLyNBebJIGWjjlh1HfMhEyQ=="
        """

    private func post(host: String = "a.example", body: [UInt8] = body) -> SignedRequest {
        SignedRequest(
            "POST", "/users/ada/inbox",
            headers: [
                ("Host", host), ("Date", Self.date),
                ("Digest", "SHA-256=fQLcyuiC5b53id2wfhThCI+LFjFoCGXZfRwgMiR7Fp0="),
            ], body: body)
    }

    @Test("requests that another implementation signed are valid, also with a query that it left out")
    func vectors() throws {
        let signature = try #require(RequestSignature(Self.posted))
        #expect(signature.keyID == "https://b.example/bea#main-key" && signature.headers.count == 4)
        #expect(signature.problem(with: post(), date: Self.time, now: Self.time) == nil)
        #expect(signature.isValid(for: post(), by: Self.publicKey, host: "a.example"))
        let get = SignedRequest(
            "GET", "/users/ada/outbox?page=1", headers: [("host", "a.example"), ("date", Self.date)])
        let other = try #require(RequestSignature(Self.fetched))
        #expect(other.problem(with: get, date: Self.time, now: Self.time) == nil)
        #expect(other.isValid(for: get, by: Self.publicKey, host: "a.example"))
        #expect(!other.isValid(for: post(), by: Self.publicKey, host: "a.example"))
    }

    @Test("a key may have lines of any length, and other ends of lines")
    func unusualKeys() throws {
        let signature = try #require(RequestSignature(Self.posted))
        let lines = Self.publicKey.split(separator: "\n").map(String.init)
        let long = [lines[0], lines[1...7].joined(), lines[8]].joined(separator: "\r\n") + "\r\n\r\n"
        #expect(signature.isValid(for: post(), by: long, host: "a.example"))
        for key in ["", "-----BEGIN PUBLIC KEY-----", "-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----"] {
            #expect(!signature.isValid(for: post(), by: key, host: "a.example"))
        }
    }

    @Test("a proxy may change the host, but a request for another site is refused")
    func hosts() throws {
        let signature = try #require(RequestSignature(Self.posted))
        #expect(signature.isValid(for: post(host: "127.0.0.1:8080"), by: Self.publicKey, host: "a.example"))
        #expect(!signature.isValid(for: post(), by: Self.publicKey, host: "c.example"))
    }

    @Test("a signature that proves nothing is recognized without a key")
    func problems() throws {
        func problem(
            _ change: (inout RequestSignature) -> Void, _ request: SignedRequest? = nil, date: UInt64? = Self.time,
            now: UInt64 = Self.time
        ) throws -> String? {
            var signature = try #require(RequestSignature(Self.posted))
            change(&signature)
            return signature.problem(with: request ?? post(), date: date, now: now)
        }
        #expect(try problem { _ in } == nil)
        #expect(try problem({ _ in }, now: Self.time + 3_599) == nil)
        for name in ["(request-target)", "date", "digest"] {
            #expect(try problem { $0.headers.removeAll { $0 == name } } != nil, "\(name)")
        }
        #expect(try problem { $0.headers.append("x-missing") } != nil)
        #expect(try problem { $0.algorithm = "hmac-sha256" } != nil)
        #expect(try problem { $0.expires = Self.time - 3_601 } != nil)
        #expect(try problem({ _ in }, now: Self.time + 3_601) != nil)
        #expect(try problem({ _ in }, now: Self.time - 3_601) != nil)
        #expect(try problem({ _ in }, date: nil) != nil)
        #expect(try problem({ _ in }, post(body: Self.body + [32])) != nil)
        #expect(try problem({ ($0.headers[1], $0.created) = ("(created)", Self.time) }, date: nil) == nil)
        #expect(try problem({ $0.headers[1] = "(created)" }) != nil)
    }

    @Test(
        "signatures of other formats cannot be read",
        arguments: [
            "", "sig1=:AAAA:", #"keyId="x""#, "keyId=\"x\",signature=\"", #"keyId="x",signature="ä""#, #"keyId="x"#,
            #"keyId="x",keyId="y",signature="AAAA""#, #"keyId="x",signature="AAAA",headers="date date""#,
            #"keyId=x",signature="AAAA""#,
        ])
    func unreadable(_ field: String) { #expect(RequestSignature(field) == nil) }

    @Test("extra spaces, unknown parameters and unquoted times are accepted")
    func lenient() throws {
        let field = #"keyId="x", created=12 ,expires="13" , new="a,b=c",headers="(created)", signature="AAAA""#
        let signature = try #require(RequestSignature(field))
        #expect(signature.created == 12 && signature.expires == 13 && signature.headers == ["(created)"])
        #expect(signature.algorithm == nil && signature.signature == [0, 0, 0])
    }

    @Test("our own requests are valid", arguments: ["GET", "POST"])
    func own(_ method: String) throws {
        let keyID = "https://a.example/actor#main-key"
        var request = SignedRequest(
            method, "/bea/inbox?x=1", headers: [("Host", "b.example"), ("Date", Self.date)],
            body: method == "GET" ? [] : Self.body)
        let added = RequestSignature.headers(signing: request, with: TestKey.ada, id: keyID)
        #expect(added.map(\.name) == (method == "GET" ? ["Signature"] : ["Digest", "Signature"]))
        request.headers += added
        let signature = try #require(request.header("signature").flatMap { RequestSignature($0) })
        #expect(signature.keyID == keyID && signature.problem(with: request, date: Self.time, now: Self.time) == nil)
        #expect(signature.isValid(for: request, by: TestKey.ada.publicKey, host: "b.example"))
        #expect(!signature.isValid(for: request, by: TestKey.bea.publicKey, host: "b.example"))
        request.target = "/carl/inbox"
        #expect(!signature.isValid(for: request, by: TestKey.ada.publicKey, host: "b.example"))
    }
}

/// Keys are slow to make, so all tests share these.
enum TestKey {
    static let ada = make()
    static let bea = make()

    private static func make() -> SigningKey {
        guard let key = SigningKey.make() else { preconditionFailure("no key could be made") }
        return key
    }
}

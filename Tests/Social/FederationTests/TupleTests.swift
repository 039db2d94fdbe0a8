import Sodium
import StarlingCrypto
import TestIDs
import Testing
import TupleSpace

@testable import Federation

@Suite("Tuples of federation")
struct TupleTests {
    private func stored(_ fields: [Value], id: TupleID = 9) -> StoredTuple {
        StoredTuple(id: id, tuple: Tuple(fields))
    }

    @Test("an outbox entry is read as it was written")
    func entries() {
        var like = OutboxEntry(.like, by: "ada", id: 9, object: 7)
        like.post = 5
        #expect(OutboxEntry(stored(like.fields)) == like)
        var accept = OutboxEntry(.accept, by: "ada", isByServer: true, id: 9, object: 8)
        (accept.to, accept.uri) = (["bea@b.example"], "https://b.example/f/1")
        #expect(OutboxEntry(stored(accept.fields)) == accept)
        #expect(accept.fields[0] == .string(Credential.serverName))
    }

    @Test("users cannot write outbox entries that only servers may write", arguments: OutboxEntry.Action.allCases)
    func forged(_ action: OutboxEntry.Action) {
        let fields = OutboxEntry(action, by: "ada", object: 7).fields
        #expect((OutboxEntry(stored(fields)) == nil) == action.isForServers)
    }

    @Test("records are read back unchanged, and are not mistaken for another type of record")
    func records() {
        var host = HostRecord(host: "b.example")
        (host.sent, host.failures, host.nextTry, host.silentSince) = (7, 2, 2_000, 1_000)
        let late = LateRecord(host: "b.example", entry: 7, failures: 1, nextTry: 3_000)
        let rule = HostRule(.block, "b.example", comment: "spam")
        let follow = RemoteFollow(of: "ada", by: "bea@b.example", id: "https://b.example/f/1")
        #expect(HostRecord(host.fields) == host && HostRecord(late.fields) == nil)
        #expect(LateRecord(late.fields) == late && LateRecord(host.fields) == nil)
        let (settled, heard) = (SettledRecord(entry: 7, nextTry: 0), HeardRecord(host: "b.example"))
        #expect(SettledRecord(settled.fields) == settled && HeardRecord(heard.fields) == heard)
        #expect(HostRule(rule.fields) == rule && RemoteFollow(follow.fields) == follow)
        #expect(rule.holds(for: "x.b.example") && rule.holds(for: "b.example") && !rule.holds(for: "xb.example"))
    }

    @Test("a person is read as they were written")
    func people() {
        var bea = RemotePerson(id: "https://b.example/bea", name: "bea@b.example", inbox: "https://b.example/bea/inbox")
        #expect(RemotePerson(bea.fields) == bea)
        (bea.sharedInbox, bea.key, bea.displayName, bea.isBot) = ("https://b.example/inbox", "PEM", "Bea", true)
        bea.properties = [.init(name: "Site", value: "https://bea.example")]
        #expect(RemotePerson(bea.fields) == bea && bea.host == "b.example")
    }

    @Test("a picture's address has a valid signature")
    func pictures() {
        let (url, secret) = ("https://b.example/ä.png?x=1", [UInt8](repeating: 7, count: 32))
        let parts = ProxiedPicture(url, of: 7).path(secret: secret).split(separator: "/").map(String.init)
        #expect(parts.count == 3 && parts[0] == "proxy")
        #expect(ProxiedPicture(parts[1], signature: parts[2], secret: secret) == ProxiedPicture(url, of: 7))
        #expect(ProxiedPicture(parts[1], signature: "x" + parts[2].dropFirst(), secret: secret) == nil)
    }

    @Test("ids of local users and posts are recognized")
    func addresses() throws {
        let site = try #require(SiteAddress("https://blog.example"))
        #expect(site.target(of: site.person("ada")) == .person("ada") && site.target(of: site.post(7)) == .post(7))
        #expect(site.target(of: "https://blog.example.evil/users/ada") == nil && site.host == "blog.example")
        #expect(site.target(of: SiteAddress.key(of: site.person("ada"))) == nil)
        #expect(SiteAddress("http://blog.example") == nil && SiteAddress("https://blog.example/x") == nil)
    }

    @Test("a sealed key opens with the cluster's secret, and signs")
    func keys() throws {
        let (secret, key) = ([UInt8](repeating: 7, count: 32), try #require(SigningKey.make()))
        let opened = try #require(SigningKey(sealed: key.sealed(secret), secret))
        #expect(SigningKey.isValid(opened.signature(of: "text"), of: "text", by: key.publicKey))
        #expect(!SigningKey.isValid(opened.signature(of: "text"), of: "other", by: key.publicKey))
        #expect(SigningKey(sealed: key.sealed(secret), [UInt8](repeating: 8, count: 32)) == nil)
    }

    @Test("a key is sealed as PKCS #1, and published without a final line end, as in release 0.2.0")
    func keyForms() throws {
        let secret = [UInt8](repeating: 7, count: 32)
        let sealingKey = SHA256.authenticationCode(of: Array("federation key".utf8), key: secret)
        let der = try #require(SecretBox.open(TestKey.ada.sealed(secret), key: sealingKey))
        #expect(DERValue(der)?.parts.map(\.tag) == Array(repeating: .integer, count: 9))
        let pem = TestKey.ada.publicKey
        #expect(pem.hasPrefix("-----BEGIN PUBLIC KEY-----\nMIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEA"))
        #expect(pem.hasSuffix("IDAQAB\n-----END PUBLIC KEY-----"))
    }
}

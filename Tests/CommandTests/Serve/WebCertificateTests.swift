import Foundation
import ServerLogging
import Testing

@testable import Gateways
@testable import HTTPServer
@testable import starling

/// The certificate that browsers are shown, in files as authorities and people make them.
@Suite struct WebCertificateTests {
    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    /// Makes `c.pem` with its key `k.pem` and the authority `ca.pem`, and then what the script makes of them.
    private func make(_ script: String) async throws {
        let begin = """
            set -e; ec="ec -pkeyopt ec_paramgen_curve:prime256v1"
            openssl req -x509 -newkey $ec -nodes -keyout ca.key -out ca.pem -days 9 -subj /CN=ca
            openssl req -newkey $ec -nodes -keyout k.pem -out r.pem -subj /CN=localhost
            openssl x509 -req -in r.pem -CA ca.pem -CAkey ca.key -CAcreateserial -days 9 -out c.pem

            """
        let made = try await Program.run(at: "/bin/sh", ["-c", begin + script], in: directory)
        try #require(made.code == 0, "\(made)")
    }

    private func files(_ certificate: String, _ key: String) throws -> WebCertificateFiles {
        let settings = try Settings(
            flags: [
                .webCertificate: "\(directory.path)/\(certificate)", .webCertificateKey: "\(directory.path)/\(key)",
            ], config: nil, environment: ["HOME": directory.path])
        return try #require(try ServePlan.gateway(settings, ListenAddress("127.0.0.1:1", "http"), "").certificate)
    }

    @Test("Certificates and keys are accepted in all common formats, and unusable files are refused with the cause")
    func files() async throws {
        try await make(
            """
            openssl pkey -in k.pem -aes256 -passout pass:x -out secret.pem
            openssl x509 -in c.pem -outform DER -out c.der; openssl pkey -in k.pem -outform DER -out k.der
            cat c.pem ca.pem > full.pem; cat ca.pem c.pem > reversed.pem; cat c.pem k.pem > both.pem
            (printf '\\357\\273\\277'; sed 's/$/\\r/' full.pem) > windows.pem; (printf '\\334ber\\n'; cat k.pem) > latin.pem
            # Keys as older and newer programs write them.
            (openssl ecparam -name prime256v1; openssl pkey -in k.pem -traditional) > sec1.pem
            openssl pkey -in k.pem -traditional -outform DER -out sec1.der
            openssl ec -in k.pem -aes256 -passout pass:x -out old-secret.pem
            openssl pkcs8 -topk8 -in k.pem -passout pass:x -outform DER -out secret.der
            openssl req -x509 -newkey rsa:2048 -nodes -keyout rsa8.pem -out rsa.pem -days 9 -subj /CN=rsa
            openssl rsa -in rsa8.pem -traditional -out rsa1.pem; openssl rsa -in rsa8.pem -traditional -outform DER -out rsa1.der
            # With text around, without a last line end, with spaces behind the lines.
            (openssl x509 -in c.pem -text; echo; echo 'Bag Attributes'; cat ca.pem; echo bye) > text.pem
            (printf %s "$(cat c.pem)"; cat ca.pem) > joined.pem; printf %s "$(cat k.pem)" > short.pem
            sed 's/$/  /' full.pem > spaces.pem; (cat c.der; echo) > line.der
            openssl x509 -in c.pem -trustout -addtrust serverAuth -out trusted.pem
            # What cannot be used as it is.
            openssl crl2pkcs7 -nocrl -certfile full.pem -out c.p7b; openssl crl2pkcs7 -nocrl -certfile full.pem -outform DER -out der.p7b
            openssl pkcs12 -export -in c.pem -inkey k.pem -passout pass:x -out c.p12; openssl pkey -in k.pem -pubout -out public.pem
            sed '3d' k.pem > damaged.pem
            """)
        for (certificate, key, words) in [
            ("full.pem", "k.pem", ""), ("reversed.pem", "k.pem", ""), ("windows.pem", "latin.pem", ""),
            ("c.der", "k.der", ""), ("both.pem", "both.pem", ""), ("c.pem", "sec1.pem", ""), ("c.pem", "sec1.der", ""),
            ("rsa.pem", "rsa8.pem", ""), ("rsa.pem", "rsa1.pem", ""), ("rsa.pem", "rsa1.der", ""),
            ("text.pem", "k.pem", ""), ("joined.pem", "short.pem", ""), ("spaces.pem", "k.pem", ""),
            ("line.der", "k.pem", ""), ("trusted.pem", "k.pem", ""),
            ("full.pem", "secret.pem", "secret.pem: has a password"),
            ("full.pem", "old-secret.pem", "old-secret.pem: has a password"),
            ("full.pem", "secret.der", "secret.der: has a password"),
            ("c.pem", "ca.key", "is the key of another certificate, and does not belong to"),
            ("full.pem", "c.pem", "holds no private key that can be read: it is a certificate"),
            ("full.pem", "public.pem", "it is a public key"), ("full.pem", "damaged.pem", "damaged.pem: "),
            ("k.pem", "k.pem", "no certificate that can be read: it is a key"),
            ("r.pem", "k.pem", "it is a request"),
            ("c.p7b", "k.pem", "openssl pkcs7 -print_certs -in"), ("der.p7b", "k.pem", "openssl pkcs7 -print_certs"),
            ("c.p12", "c.p12", "openssl pkcs12 -nodes -in"),
            ("none.pem", "k.pem", "none.pem: cannot be read: there is no such file"),
        ] {
            var problem = ""
            do { try files(certificate, key).check() } catch { problem = "\(error)" }
            #expect(words.isEmpty ? problem.isEmpty : problem.contains(words), "\(certificate), \(key): \(problem)")
        }
    }

    @Test("A self-signed, expiring, expired or not yet valid certificate is used, with a warning that has the date")
    func dates() async throws {
        try await make("openssl req -x509 -newkey $ec -nodes -keyout own.key -out own.pem -days 60 -subj /CN=localhost")
        let now = UInt64(Date().timeIntervalSince1970)
        let (own, signed) = (try files("own.pem", "own.key"), try files("c.pem", "k.pem"))
        let day: UInt64 = 86_400
        for (files, time, words) in [
            (own, now, "is self-signed"), (own, now + 47 * day, "expires on"), (own, now + 61 * day, "it expired on"),
            (own, now - day, "it is not valid before"), (signed, now + 7 * day, "expires on"),
        ] {
            let warning = try #require(try files.warning(now: time))
            #expect(warning.contains(words), "\(warning)")
            #expect(warning.firstMatch(of: #/\d{4}-\d\d-\d\d/#) != nil, "\(warning)")
        }
        #expect(
            try signed.warning(now: now + 7 * day)?.contains("/k.pem, which is used without a restart") == true)
        // This one is valid for nine days. Some authorities issue no others.
        #expect(try signed.warning(now: now) == nil)
        let certificate = try WebCertificate(own, logger: Logger.silent)
        #expect((now + 59 * day...now + 60 * day).contains(certificate.expires))
        #expect(!certificate.check(now: now) && certificate.check(now: now + 47 * day))
    }

    @Test(
        "An authority needs a public name, encryption between the servers, and no other certificate",
        arguments: [
            ([.publicAddress: "https://192.0.2.1"], "is for the name in the public address"),
            ([.acmeServer: "ca.example"], "\"ca.example\" is not the address of an authority"),
            ([.curve: "no"], "needs encryption between the servers"),
            ([.webCertificate: "c.pem", .webCertificateKey: "k.pem"], "the pages have one certificate"),
        ] as [([Setting: String?], String)])
    func authority(changes: [Setting: String?], words: String) throws {
        let good: [Setting: String?] = [
            .publicAddress: "https://starling.example", .acmeServer: "https://ca.example/dir",
        ]
        func authority(_ flags: [Setting: String?]) throws -> (url: String, name: String)? {
            try ServePlan.authority(Settings(flags: flags, config: nil, environment: ["HOME": directory.path]))
        }
        #expect(try authority(good)?.name == "starling.example")
        let failure = #expect(throws: CLIError.self) { _ = try authority(good.merging(changes) { $1 }) }
        #expect(failure?.text.contains(words) == true, "\(failure?.text ?? "")")
    }
}

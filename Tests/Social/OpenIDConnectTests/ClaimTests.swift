import OpenIDConnect
import Testing
import TupleJSON

@Suite("Claims")
struct ClaimTests {
    private func claims(token: JSON = [:], info: JSON = [:]) async throws -> OpenIDClaims {
        try await FakeProvider.changed { ($0.payload, $0.info) = ($0.payload.adding(token), $0.info.adding(info)) }
            .signIn()
    }

    @Test("come from both sources, but the issuer and the time only from the token")
    func merged() async throws {
        let merged = try await claims(
            token: ["name": "Old", "preferred_username": "ann.lee", "auth_time": 5],
            info: ["name": "Ann Lee", "preferred_username": .null, "auth_time": 9, "iss": "other", "groups": ["staff"]])
        #expect(merged.fullName == "Ann Lee")
        #expect(merged.userName == "ann.lee")
        #expect(merged.authenticationSeconds == 5)
        #expect(merged.has("groups", "staff") && merged.has("iss", "https://id.example"))
        #expect(try await claims(info: ["auth_time": 9]).authenticationSeconds == nil)
        #expect(try await claims(token: ["auth_time": 0]).authenticationSeconds == nil)
        #expect(try await claims(token: ["name": ""]).fullName == nil)
    }

    @Test("have an address only if its own source has verified it")
    func addresses() async throws {
        let verified: JSON = ["email": "a@x.example", "email_verified": true]
        let cases: [(token: JSON, info: JSON, address: String?)] = [
            (verified, [:], "a@x.example"), ([:], verified, "a@x.example"),
            (["email": "a@x.example", "email_verified": "true"], [:], "a@x.example"),
            (["email": "a@x.example"], [:], nil), (verified.with("email_verified", "false"), [:], nil),
            (verified, verified.with("email_verified", false), nil),
            (verified, ["email": "b@x.example"], "a@x.example"),
            (verified, verified.with("email", "b@x.example"), "b@x.example"),
            (["email_verified": true], ["email": "b@x.example"], nil),
            (["email": "a@x.example"], ["email_verified": true], nil),
        ]
        for (token, info, address) in cases {
            let claims = try await claims(token: token, info: info)
            #expect(claims.verifiedAddress == address, "\(token.text) \(info.text)")
            for other in ["a@x.example", "b@x.example"] { #expect(claims.has("email", other) == (other == address)) }
        }
    }

    @Test("match whole values, elements of lists, and members of objects")
    func matching() async throws {
        let claims = try await claims(token: [
            "hd": "x.example", "groups": ["staff", "caf\u{e9}", 7], "paid": true, "level": 3, "none": .null,
            "realm": ["roles": ["admin"]], "a.b": "whole", "a": ["b": "nested"],
        ])
        let present = [
            ("hd", "x.example"), ("groups", "staff"), ("groups", "caf\u{e9}"), ("groups", "7"), ("paid", "true"),
            ("level", "3"), ("realm.roles", "admin"), ("a.b", "whole"),
        ]
        let absent = [
            ("hd", "example"), ("groups", "Staff"), ("groups", "cafe\u{301}"), ("paid", "false"), ("none", "null"),
            ("realm", "admin"), ("realm.roles.x", "admin"), ("a.b", "nested"), ("missing", ""), ("", ""),
        ]
        for (claim, value) in present { #expect(claims.has(claim, value), "\(claim)=\(value)") }
        for (claim, value) in absent { #expect(!claims.has(claim, value), "\(claim)=\(value)") }
    }
}

import BlogModel
import BlogStore
import Foundation
import RecordCoding
import TupleSpace

/// Responses to the challenges of a certificate authority, which checks that the requester of a certificate controls
/// the host name (RFC 8555, section 8.3).
///
/// A server that orders a certificate shares the response with all others, because the authority may ask any of them.
/// `starling acme answer` writes it to a file for its own server, and then requests it from that server, which shares
/// it.
extension SiteService {
    private static let challenges = ChallengeResponse.layout.space
    private static let closed = Policy(
        write: Rule([[.user(BlogSpaces.server)]]), read: Rule([[.user(BlogSpaces.server)]]),
        take: Rule([[.user(BlogSpaces.server)]]))
    /// The time for which servers keep a response. An authority asks within seconds.
    private static let answerLifetime = TimeSpan.hours(1)

    /// The folder in which a server with this data directory looks for responses. Each file is named after its token.
    package static func challengeDirectory(inData data: String) -> String { "\(data)/acme-challenges" }

    /// Whether a token is a valid file name here: 1 to 128 characters of base64url.
    package static func isChallenge(_ token: String) -> Bool {
        (1...128).contains(token.utf8.count)
            && token.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "_"):
                    true
                default: false
                }
            }
    }

    /// - Returns: nil for an unknown token.
    package func answer(toChallenge token: String) async throws -> String? {
        guard Self.isChallenge(token) else { return nil }
        if let answer = ownAnswer(toChallenge: token) {
            try await share(answer, toChallenge: token)
            return answer
        }
        // The space must be closed to users. Otherwise, a stranger could get a certificate for our host name.
        guard try await admin.policy(of: Self.challenges).policy == Self.closed else { return nil }
        let found = try await server.read(
            ChallengeResponse.layout.template([.token: .string(token)]), from: Self.challenges, timeout: .none,
            consistency: .linearizable)
        return ChallengeResponse.layout.row(found.tuple)?[.response].text
    }

    private func ownAnswer(toChallenge token: String) -> String? {
        guard let data,
            let bytes = FileManager.default.contents(atPath: "\(Self.challengeDirectory(inData: data))/\(token)"),
            bytes.count <= 1_024
        else { return nil }
        return String(data: bytes, encoding: .utf8)
    }

    package func share(_ answer: String, toChallenge token: String) async throws {
        if try await admin.policy(of: Self.challenges).policy != Self.closed {
            _ = try await admin.setPolicy(Self.closed, of: Self.challenges)
            // Anybody may have written the tuples that are there already.
            let any = ChallengeResponse.layout.template()
            while try await server.takeAll(any, from: Self.challenges, page: Page(limit: 1_000)).more {}
        }
        let steps: [Transaction.Step] = [
            .takeIfAny(space: Self.challenges, .init(ChallengeResponse.layout.template([.token: .string(token)]))),
            .write(
                ChallengeResponse.fields(token: .string(token), response: .string(answer)), to: Self.challenges,
                lease: .lasting(Self.answerLifetime)),
        ]
        try await database.submit(BlogTransaction(steps))
    }
}

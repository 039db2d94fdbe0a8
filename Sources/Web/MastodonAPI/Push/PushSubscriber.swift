import Base64Coding
import MicroblogHTTP
import HTTPServer
import HTTPMessages
import Microblog
import OutgoingHTTP
import TupleSpace
import WebPush

/// Checks the address and the keys with which a device subscribes.
package struct PushSubscriber: PushSubscribing, ServiceUser {
    let microblog: Microblog

    package init(microblog: Microblog) { self.microblog = microblog }

    package var serverKey: String? { secrets.knownPushKey }

    package func subscription(_ parameters: Parameters, of user: SignedInUser, token: String, origin: String)
        async throws -> PushSubscription
    {
        let (key, secret) = try Self.keys(parameters)
        return PushSubscription(
            session: user.session.digest, endpoint: try Self.endpoint(parameters), key: key, secret: secret,
            isStandard: parameters.flag("subscription[standard]"), alerts: AppTypes.alerts, policy: .all,
            token: try await pushTokens.seal(token, of: user.session.digest), origin: origin)
    }

    private static func invalid(_ sentence: String) -> APIError { APIError(.unprocessableContent, "invalid", sentence) }

    private static func endpoint(_ parameters: Parameters) throws(APIError) -> String {
        let name = "subscription[endpoint]"
        let text = try parameters.required(name)
        guard let url = OutgoingURL(text) else {
            throw invalid(
                "'\(name)' is the address of a push service, such as https://push.example/abc, of at most \(OutgoingURL.byteLimit) bytes."
            )
        }
        if let problem = OutgoingHTTP.problem(with: url) { throw invalid("'\(name)': \(problem).") }
        return text
    }

    private static func keys(_ parameters: Parameters) throws(APIError) -> (key: [UInt8], secret: [UInt8]) {
        let names = ["subscription[keys][p256dh]", "subscription[keys][auth]"]
        guard let key = Base64URL.decode(try parameters.required(names[0])), WebPush.isKey(key) else {
            throw invalid("'\(names[0])' is a public key on the curve P-256, uncompressed, in base64.")
        }
        guard let secret = Base64URL.decode(try parameters.required(names[1])), secret.count == PushReceiver.secretBytes
        else { throw invalid("'\(names[1])' has \(PushReceiver.secretBytes) bytes, in base64.") }
        return (key, secret)
    }
}

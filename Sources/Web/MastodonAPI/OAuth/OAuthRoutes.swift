import Foundation
import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import Sodium
import TupleJSON
import TupleSpace
import WebBasics

/// Registers applications, and gives them tokens with which they can act for users (RFC 6749, 7009, 7636).
struct OAuthRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.post, "/api/v1/apps", withAnyToken: true) { call in
            // The first account changes the secret from which client ids and client secrets are made, so an earlier registration would become
            // invalid.
            guard try await accounts.hasAccounts() else {
                throw APIError(
                    .unprocessableContent, "no-accounts",
                    "Nobody has an account here yet. Open \(call.entities.origin) in a browser and make the first one.")
            }
            let key = try await secrets.first()
            let redirects = call.parameters.all("redirect_uris").flatMap {
                $0.split(whereSeparator: \.isWhitespace).map(String.init)
            }
            let scopes = Scopes(call.parameters["scopes"] ?? "")
            let application = ClientApplication(
                name: Parameters.untrimmedText(try call.parameters.required("client_name")), redirects: redirects,
                scopes: scopes.names.isEmpty ? .usual : scopes, website: call.parameters["website"] ?? "")
            try application.check()
            let id = application.id(key)
            return call.respond(
                try await json(application).adding([
                    "client_id": .string(id),
                    "client_secret": .string(ClientApplication.secret(ofID: id, key)), "client_secret_expires_at": 0,
                ]))
        }
        routes.on(.get, "/api/v1/apps/verify_credentials") { call in
            if let application = call.context.application {
                return call.respond(try await json(application))
            }
            guard let session = call.user?.session else {
                throw APIError.unauthorized("invalid-token", "The access token is invalid")
            }
            // The session stores only the name and the scopes of an application that acts for a user.
            return call.respond([
                "id": .string(session.id.description), "name": .string(session.application), "website": nil,
                "scopes": .array(session.scopes.names.map { .string($0) }), "redirect_uri": "", "redirect_uris": [],
                "vapid_key": .string(try await secrets.pushKey()),
            ])
        }
        // These requests carry no token of an account.
        let options = RouteOptions(isForPrograms: true, otherSites: .all, counting: .byAddress)
        routes.table.on(.post, "/oauth/token", options) { try await token($0) }
        routes.table.on(.post, "/oauth/revoke", options) { context in
            let parameters = try await Parameters.read(context)
            _ = try await client(context, parameters)
            guard let token = parameters["token"], !token.isEmpty else {
                throw Self.refusal("unauthorized_client", "You are not authorized to revoke this token", .forbidden)
            }
            guard !token.hasPrefix(ClientApplication.ownTokenPrefix) else {
                throw Self.refusal(
                    "unsupported_token_type", "An application's own token belongs to no user, and cannot be revoked")
            }
            if let user = try await sessions.user(showing: token) {
                try await sessions.signOut(user)
            }
            return .json([:])
        }
        for method in [HTTPRequest.Method.get, .post] {
            routes.on(method, "/oauth/userinfo", needs: "profile") { call, user in
                let account = user.account
                return call.respond([
                    "iss": .string(call.entities.origin + "/"),
                    "sub": .string(call.entities.origin + PagePath.id(ofPerson: account.name)),
                    "name": .string(account.displayName ?? account.handle.text),
                    "preferred_username": .name(account.name),
                    "profile": .string(call.entities.url(account)),
                    "picture": .string(call.entities.avatar(of: account)),
                ])
            }
        }
        routes.table.on(.get, "/.well-known/oauth-authorization-server", .discovery) { context in
            let origin = context.origin.baseURL
            return .json([
                "issuer": .string(origin + "/"), "authorization_endpoint": .string(origin + "/oauth/authorize"),
                "token_endpoint": .string(origin + "/oauth/token"),
                "revocation_endpoint": .string(origin + "/oauth/revoke"),
                "userinfo_endpoint": .string(origin + "/oauth/userinfo"),
                "app_registration_endpoint": .string(origin + "/api/v1/apps"),
                "service_documentation": "https://docs.joinmastodon.org/",
                "scopes_supported": .array(Scopes.supported.map { .string($0) }),
                "response_types_supported": ["code"], "response_modes_supported": ["query"],
                "grant_types_supported": ["authorization_code", "client_credentials"],
                "code_challenge_methods_supported": ["S256"],
                "token_endpoint_auth_methods_supported": ["none", "client_secret_basic", "client_secret_post"],
            ])
        }
    }

    private func json(_ application: ClientApplication) async throws -> JSON {
        let key = try await secrets.first()
        let pushKey = try await secrets.pushKey()
        return [
            "id": .string(String(application.id(key).suffix(12))), "name": .string(application.name),
            "website": .text(application.website.isEmpty ? nil : application.website),
            "scopes": .array(application.scopes.names.map { .string($0) }),
            "redirect_uri": .string(application.redirects.joined(separator: "\n")),
            "redirect_uris": .array(application.redirects.map { .string($0) }), "vapid_key": .string(pushKey),
        ]
    }

    /// An error in the format of RFC 6749, 5.2.
    private static func refusal(
        _ error: String, _ description: String, _ status: HTTPStatus = .badRequest
    ) -> ResponseInstead {
        var response = Response.json(
            ["error": .string(error), "error_description": .string(description)], status: status)
        if status == .unauthorized { response.headers[.wwwAuthenticate] = "Basic" }
        return ResponseInstead(response)
    }

    /// Identifies the application, and checks its secret if there is one.
    private func client(
        _ context: RequestContext, _ parameters: Parameters
    ) async throws -> (id: String, application: ClientApplication, hasShownSecret: Bool) {
        var (id, secret) = (parameters["client_id"] ?? "", parameters["client_secret"] ?? "")
        if let basic = context.request.headers[.authorization], basic.lowercased().hasPrefix("basic "),
            let bytes = Data(base64Encoded: String(basic.dropFirst(6)))
        {
            let halves = String(decoding: bytes, as: UTF8.self).split(separator: ":", maxSplits: 1)
            guard halves.count == 2 else {
                throw Self.refusal("invalid_client", "Client authentication failed", .unauthorized)
            }
            id = PercentCoding.decode(halves[0]) ?? ""
            secret = PercentCoding.decode(halves[1]) ?? ""
        }
        let key = try await secrets.first()
        guard let application = ClientApplication(id: id, key) else {
            throw Self.refusal("invalid_client", "This server does not know the application", .unauthorized)
        }
        guard secret.isEmpty || ConstantTime.areEqual(secret.utf8, ClientApplication.secret(ofID: id, key).utf8) else {
            throw Self.refusal("invalid_client", "The client secret is wrong", .unauthorized)
        }
        return (id, application, !secret.isEmpty)
    }

    private func token(_ context: RequestContext) async throws -> Response {
        let parameters = try await Parameters.read(context)
        let (id, application, hasShownSecret) = try await client(context, parameters)
        switch parameters["grant_type"] {
        case "authorization_code":
            do {
                let signedIn = try await sessions.redeem(
                    parameters["code"] ?? "", client: Secret.digest(id).text,
                    redirect: parameters["redirect_uri"] ?? "",
                    verifier: parameters["code_verifier"], hasShownSecret: hasShownSecret)
                return .granted(signedIn.secret, signedIn.user.session.scopes, clock)
            } catch let problem as BlogError where problem.kind == .notAllowed {
                throw Self.refusal("invalid_grant", problem.description)
            }
        case "client_credentials":
            guard hasShownSecret else {
                throw Self.refusal("invalid_client", "The client secret is missing", .unauthorized)
            }
            return .granted(ClientApplication.ownTokenPrefix + id, application.scopes, clock)
        case "password":
            throw Self.refusal(
                "unsupported_grant_type",
                "The password grant is not supported: send users to /oauth/authorize")
        default: throw Self.refusal("unsupported_grant_type", "grant_type is authorization_code or client_credentials")
        }
    }
}

extension Response {
    /// Hands an access token to an app (RFC 6749, 5.1).
    static func granted(_ token: String, _ scopes: Scopes, _ clock: BlogClock) -> Response {
        .json([
            "access_token": .string(token), "token_type": "Bearer", "scope": .string(scopes.text),
            // Unlike in other entities, clients expect a number here.
            "created_at": .int(Int64(clock.now.seconds)),
        ])
    }
}

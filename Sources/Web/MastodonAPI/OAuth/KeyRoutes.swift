import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON

/// Keys for people's own programs, which Mastodon does not have. They are also valid for the tuplespace's API.
/// `starling login` asks for one.
struct KeyRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.post, "/api/starling/keys") { call in
            let name = AccountName(try call.parameters.required("name"))
            let password = try call.parameters.required("password")
            let signedIn = try await passwords.check(.stranger(name: name), call.context) {
                try await sessions.makeKey(
                    name: name, password: password, code: call.parameters["code"],
                    application: call.parameters.line("application") ?? "A program")
            }
            return call.respond([
                "token": .string(signedIn.secret), "name": .name(signedIn.user.name),
                "role": .string(signedIn.user.role.rawValue),
            ])
        }
        routes.on(.delete, "/api/starling/keys", needs: "read:accounts") { call, user in
            try await sessions.signOut(user)
            return call.respond([:])
        }
    }
}

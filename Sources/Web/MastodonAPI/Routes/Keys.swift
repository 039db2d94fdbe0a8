import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON

extension MastodonAPI {
    /// Keys for people's own programs, which Mastodon does not have. They are also valid for the tuplespace's API. `starling login` asks for one.
    func addKeys(to routes: inout Routes) {
        on(&routes, .post, "/api/starling/keys") { call in
            let name = AccountName(try call.parameters.required("name"))
            let password = try call.parameters.required("password")
            let signedIn = try await passwords.check(.stranger(name: name), call.context) {
                try await microblog.sessions.makeKey(
                    name: name, password: password, code: call.parameters["code"],
                    application: call.parameters.line("application") ?? "A program")
            }
            return call.respond([
                "token": .string(signedIn.secret), "name": .name(signedIn.user.name),
                "role": .string(signedIn.user.role.rawValue),
            ])
        }
        on(&routes, .delete, "/api/starling/keys", needs: "read:accounts") { call, user in
            try await microblog.sessions.signOut(user)
            return call.respond([:])
        }
    }
}

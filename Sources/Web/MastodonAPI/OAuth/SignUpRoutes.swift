import HTTPServer
import MicroblogHTTP
import Localization
import HTTPMessages
import Microblog
import TupleJSON

/// Lets people sign up in an app, which can then act for them. Mastodon asks for an email address. This server needs
/// none, and stores none.
struct SignUpRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.post, "/api/v1/accounts") { call in
            guard let application = call.context.application else {
                throw APIError.unauthorized("unauthorized", "This method requires an application's own token")
            }
            guard application.scopes.allow("write:accounts") else {
                throw APIError(.forbidden, "scope", "This action is outside the authorized scopes")
            }
            let name = AccountName(call.parameters["username"] ?? "").plain
            let password = call.parameters["password"] ?? ""
            let problems = Self.problems(name.text, password, agrees: call.parameters.flag("agreement"))
            guard problems.isEmpty else { throw Self.refusal(problems) }
            try await sessions.provider.checkAllowsOtherWays()
            do {
                let invitation = call.parameters["invite_code"] ?? ""
                if try await accounts.needsApproval(invitation: invitation) {
                    let applicant = Applicant(name: name, reason: call.parameters.text("reason") ?? "")
                    guard applicant.reason.count <= BlogLimits.signUpReasonLength else {
                        let text = "a reason has at most \(BlogLimits.signUpReasonLength) characters"
                        throw Self.refusal([Problem("reason", "ERR_TOO_LONG", text)])
                    }
                    let token = try await passwords.apply(
                        applicant, .password(password), in: (.application, application.name, application.scopes),
                        call.context)
                    return .granted(token ?? "", application.scopes, clock)
                }
                let signedIn = try await passwords.signUp(as: name, isInvited: !invitation.isEmpty, call.context) {
                    _ = try await accounts.signUp(name: name, password: password, invitation: invitation)
                } then: {
                    try await sessions.signIn(
                        name: name, password: password, application: application.name, as: .application,
                        scopes: application.scopes)
                }
                return .granted(signedIn.secret, application.scopes, clock)
            } catch let problem as BlogError where problem.kind == .conflict {
                throw Self.refusal([Problem("username", "ERR_TAKEN", problem.description)])
            } catch let problem as BlogError where problem.kind == .invalid {
                throw Self.refusal([Problem("username", "ERR_RESERVED", problem.description)])
            }
        }
    }

    /// A problem with one field. Apps show it beside the field.
    private struct Problem {
        var field: String
        /// One of Mastodon's error codes.
        var code: String
        var text: String

        init(_ field: String, _ code: String, _ text: String) {
            self.field = field
            self.code = code
            self.text = text
        }
    }

    private static func problems(_ name: String, _ password: String, agrees: Bool) -> [Problem] {
        var problems: [Problem] = []
        if let problem = PostRules.problem(user: name) {
            let code =
                name.isEmpty
                ? "ERR_BLANK" : name.count > PostRules.userLength.upperBound ? "ERR_TOO_LONG" : "ERR_INVALID"
            problems.append(Problem("username", code, problem.description))
        }
        if let problem = PasswordRules.problem(password, of: name) {
            let code =
                switch password.count {
                case 0: "ERR_BLANK"
                case ..<PasswordRules.length.lowerBound: "ERR_TOO_SHORT"
                case (PasswordRules.length.upperBound + 1)...: "ERR_TOO_LONG"
                default: "ERR_INVALID"
                }
            problems.append(Problem("password", code, problem.description))
        }
        if !agrees { problems.append(Problem("agreement", "ERR_ACCEPTED", "the rules have to be accepted")) }
        return problems
    }

    private static func refusal(_ problems: [Problem]) -> ResponseInstead {
        let details = problems.map { problem in
            JSON.Member(problem.field, [["error": .string(problem.code), "description": .string(problem.text)]])
        }
        let text = problems.map(\.text).joined(separator: ", ")
        return ResponseInstead(
            .json(
                ["error": .string("Validation failed: \(text)"), "details": .object(details)],
                status: .unprocessableContent))
    }
}

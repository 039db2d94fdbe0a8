import ServerLogging
import Synchronization
import WebBasics

/// Notes what was refused, and to whom. Pages often report a refusal with a status of their own, so the code that
/// refuses must note it here.
package final class Refusal: Sendable {
    private struct State {
        var what: String?
        var who: String?
    }

    private let state = Mutex(State())

    /// Keeps the first reason. Later ones only explain it to the person.
    /// - Parameter who: the name that the client used, if it is an account's. Other texts could be passwords that were typed into the wrong field.
    package func note(_ what: String, who: String? = nil) {
        state.withLock { state in
            guard state.what == nil else { return }
            state.what = what
            if let who { state.who = who }
        }
    }

    /// Notes the user's name, once it is known.
    package func isAbout(_ name: String) {
        state.withLock { if $0.who == nil { $0.who = name } }
    }

    /// Writes a line to the log, with no secret in it.
    package func log(
        _ context: RequestContext, _ route: String, _ id: String, _ limits: RequestLimits?, _ logger: Logger
    ) {
        let state = state.withLock { $0 }
        guard let what = state.what else { return }
        var left: RequestLimits.Allowance?
        if let limits {
            left = try? limits.count(.refusalLine, of: context.origin.network)
            guard left != nil else { return }
        }
        let caller = context.caller
        let token = caller.token.map { "the token \($0.prefix(12))…" }
        let rest = left?.remaining == 0 ? "; further refusals there are not logged for a few minutes" : ""
        logger.notice(
            "refused: \(what.prefix(200))\(rest)",
            metadata: [
                "from": "\(context.origin.client?.description ?? "nowhere")",
                "who": "\(state.who ?? caller.identity?.userName ?? token ?? "nobody")",
                "route": "\(route)", "request_id": "\(id)",
            ])
    }
}

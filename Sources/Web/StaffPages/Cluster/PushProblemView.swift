import Localization
import Microblog

/// A push service that a server cannot use, and what to do about it.
struct PushProblemView: Encodable, Sendable {
    var heading: String
    var text: String

    init(_ problem: PushProblem, _ say: Language) {
        let server = problem.server
        heading = say("Phones get no notifications through \(problem.host)")
        text =
            switch problem.cause {
            case .name: say("\(server) cannot find the address of this name. Check the DNS settings of its machine.")
            case .certificate:
                say(
                    "\(server) does not trust its certificate. Install the package ca-certificates on the machine, and check its clock."
                )
            case .silence:
                say("\(server) gets no answer. Let its machine connect to port 443 of the public Internet.")
            case .signature: say("It rejects the signatures of \(server). Check the clocks of all servers.")
            }
    }
}

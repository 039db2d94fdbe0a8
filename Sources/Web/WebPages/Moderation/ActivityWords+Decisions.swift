import Localization
import Microblog

extension ActivityText {
    static func aboutDecisions(_ record: AuditRecord, _ who: String, _ about: String, _ say: Language) -> String? {
        switch record.what {
        case "warn": say("\(who) warned \(about)")
        case "withdraw warning": say("\(who) withdrew a warning to \(about)")
        case "limit": say("\(who) limited \(about)")
        case "lift limit": say("\(who) lifted the limit of \(about)")
        case "expiry" where record.detail == Decision.Kind.limit.rawValue: say("The limit of \(about) ended")
        case "expiry": say("The suspension of \(about) ended")
        case "appeal": say("\(who) appealed a decision")
        case "approve appeal": say("\(who) approved an appeal by \(about)")
        case "reject appeal": say("\(who) rejected an appeal by \(about)")
        case "note": say("\(who) wrote a note about \(about)")
        case "delete note": say("\(who) deleted a note about \(about)")
        case "approve sign-up": say("\(who) approved the sign-up of \(about)")
        case "reject sign-up": say("\(who) rejected the sign-up of \(about)")
        default: nil
        }
    }
}

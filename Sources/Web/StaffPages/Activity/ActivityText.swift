import Localization
import Microblog
import WebPages

/// Puts the records of the activity log into sentences.
enum ActivityText {
    static func sentence(_ record: AuditRecord, _ say: Language) -> String {
        let who = record.who.text.clipped(to: 64)
        return aboutPeople(record, who, record.about.clipped(to: 64), say)
            ?? aboutDecisions(record, who, record.about.clipped(to: 64), say)
            ?? aboutSecondFactors(record, who, say)
            ?? aboutTheSite(record, who, record.about.clipped(to: 64), say)
            ?? "\(who): \(record.what) \(record.about.prefix(64)) \(record.detail.prefix(200))"
    }

    private static func aboutPeople(
        _ record: AuditRecord, _ who: String, _ about: String, _ say: Language
    ) -> String? {
        let detail = record.detail.clipped(to: 500)
        switch record.what {
        case "sign-in": return say("\(who) signed in")
        case "sign-up": return who == about ? say("\(who) signed up") : say("\(who) created the account \(about)")
        case "role":
            let role = Account.Role(rawValue: detail).map { $0.label(say) } ?? detail
            return say("\(who) changed the role of \(about): \(role)")
        case "suspend":
            return detail.isEmpty ? say("\(who) suspended \(about)") : say("\(who) suspended \(about): \(detail)")
        case "restore":
            // A restored post has its id as the detail.
            return detail.isEmpty
                ? say("\(who) lifted the suspension of \(about)") : say("\(who) restored a post by \(about)")
        case "left": return say("\(who) recorded that \(about) has left")
        case "returned": return say("\(who) brought \(about) back")
        case "delete": return say("\(who) deleted a post by \(about)")
        case "delete posts": return say("\(who) deleted all posts by \(about)")
        case "delete pictures": return say("\(who) deleted all pictures by \(about)")
        case "clear profile": return say("\(who) cleared the profile of \(about)")
        case "sign out": return say("\(who) signed \(about) out everywhere")
        case "password":
            return who == about ? say("\(who) changed their password") : say("\(who) gave \(about) a new password")
        case "provider": return say("\(who) changed the settings of the provider")
        case "pause": return say("\(about) was paused, after too long without a sign-in at the provider")
        case "password link": return say("\(who) created a password link for \(about)")
        case "account" where who == about: return say("\(who) deleted their account")
        case "delete account": return say("\(who) deleted the account of \(about)")
        case "mail address": return say("\(who) changed the e-mail address of \(about)")
        case "old links": return say("\(who) changed which old links lead to posts by \(about)")
        case "export data": return say("\(who) downloaded the data of \(about)")
        case "account": return say("\(who) changed the account of \(about): \(detail)")
        // Earlier versions recorded the report instead of the person.
        case "resolve" where about.hasPrefix("report "): return say("\(who) resolved a report")
        case "resolve": return say("\(who) resolved a report about \(about)")
        case "reopen" where about.hasPrefix("report "): return say("\(who) reopened a report")
        case "reopen": return say("\(who) reopened a report about \(about)")
        default: return nil
        }
    }

    private static func aboutTheSite(
        _ record: AuditRecord, _ who: String, _ about: String, _ say: Language
    ) -> String? {
        switch record.what {
        case "invite": return say("\(who) created an invitation")
        case "take invitation back": return say("\(who) revoked an invitation")
        case "access":
            let choice = SiteAccess(rawValue: about)?.label(say) ?? about
            return say("\(who) changed what visitors see: \(choice)")
        case "sign-up rule": return say("\(who) changed who can sign up")
        case "describe the site": return say("\(who) edited “About this place”")
        case "site look": return say("\(who) changed the site’s appearance")
        case "announce": return say("\(who) published an announcement: \(record.detail)")
        case "edit announcement": return say("\(who) edited an announcement: \(record.detail)")
        case "delete announcement": return say("\(who) deleted an announcement: \(record.detail)")
        case "group" where record.detail == "deleted": return say("\(who) deleted the group \(about)")
        case "group" where record.detail == "brought back": return say("\(who) brought back the group \(about)")
        case "group": return say("\(who) changed the group \(about)")
        case "group creation": return say("\(who) changed who can create groups")
        case "topic": return aboutTopic(record.detail, who, about, say)
        case "federation": return aboutFederation(record.detail, who, about, say)
        case "backup": return say("\(who) made a backup")
        case "restore the site": return say("\(who) restored a backup")
        case "mail" where record.detail == "test": return say("\(who) sent a test mail")
        case "mail" where record.detail == "clear": return say("\(who) cleared the mails that were given up")
        case "mail texts" where record.detail == "on": return say("\(who) allowed the texts of posts in mails")
        case "mail texts": return say("\(who) kept the texts of posts out of mails")
        case "mail": return say("\(who) changed the mail server")
        case "restore deleted posts": return say("\(who) brought deleted posts back after a restore")
        case "reopen the site": return say("\(who) opened the site after a restore")
        case "replace secrets": return say("\(who) replaced the site’s secrets")
        case "backup plan": return say("\(who) changed when backups are made")
        case "backup risk" where record.detail == AcceptedRisk.sameDisk.rawValue:
            return say("\(who) accepted that the backups are on the server’s own disk")
        case "backup risk": return say("\(who) accepted that the site was put back to an earlier state")
        case "backup download": return say("\(who) downloaded the backup \(about)")
        case "cluster-lead": return say("\(who) made \(about) the leader")
        case "cluster-add": return say("\(who) added the server \(about)")
        case "cluster-promote": return say("\(who) gave the server \(about) a vote")
        case "cluster-invite": return say("\(who) invited a machine for the server \(about)")
        case "cluster-replace": return say("\(who) replaced the server \(about)")
        case "cluster-remove": return say("\(who) removed the server \(about)")
        default: return aboutSpam(record.what, who, about, say)
        }
    }

    private static func aboutFederation(_ detail: String, _ who: String, _ about: String, _ say: Language) -> String {
        switch detail {
        case "on": say("\(who) turned federation on")
        case "off": say("\(who) turned federation off")
        case "block": say("\(who) blocked \(about)")
        case "limit", "allow", "accept": say("\(who) changed the rule for \(about)")
        case "import": say("\(who) imported rules for other instances: \(about)")
        case "settings": say("\(who) changed the settings of federation")
        default: say("\(who) unblocked \(about)")
        }
    }

    /// - Parameter detail: for example `reader board bob no more`. Names of people and topics contain no spaces.
    private static func aboutTopic(_ detail: String, _ who: String, _ topic: String, _ say: Language) -> String {
        let isOver = detail.hasSuffix(" no more")
        let name = String(detail.split(separator: " ").dropFirst(2).first ?? "")
        switch (detail.prefix { $0 != " " }, isOver) {
        case ("restricted", false): return say("\(who) limited who can post in \(topic)")
        case ("restricted", true): return say("\(who) allowed everybody to post in \(topic)")
        case ("private", false): return say("\(who) limited who can read \(topic)")
        case ("private", true): return say("\(who) allowed everybody to read \(topic)")
        case ("poster", false): return say("\(who) allowed \(name) to post in \(topic)")
        case ("poster", true): return say("\(who) no longer lets \(name) post in \(topic)")
        case ("reader", false): return say("\(who) allowed \(name) to read \(topic)")
        case ("reader", true): return say("\(who) no longer lets \(name) read \(topic)")
        default: return say("\(who) changed who can use \(topic)")
        }
    }

    private static func aboutSecondFactors(_ record: AuditRecord, _ who: String, _ say: Language) -> String? {
        let about = String(record.about.prefix(64))
        switch record.what {
        case "add second factor": return say("\(who) added a second factor")
        case "remove second factor": return say("\(who) removed a second factor")
        case "recovery codes": return say("\(who) replaced their recovery codes")
        case "use recovery code": return say("\(who) used a recovery code")
        case "reset second factors": return say("\(who) removed the second factors of \(about)")
        case "drop second factors": return say("The restore removed the passkeys and recovery codes of \(about)")
        case "second factor rule": return say("\(who) changed whether moderators and admins need a second factor")
        default: return nil
        }
    }

    private static func aboutSpam(_ what: String, _ who: String, _ about: String, _ say: Language) -> String? {
        switch what {
        case "spam rules": say("\(who) changed the rules against spam")
        case "release": say("\(who) released \(about)")
        case "blocklist": say("\(who) applied a blocklist from \(about)")
        case "update blocklist": say("A blocklist from \(about) was updated")
        case "remove blocklist": say("\(who) unsubscribed from a blocklist of \(about)")
        default: nil
        }
    }

    private static func aboutDecisions(_ record: AuditRecord, _ who: String, _ about: String, _ say: Language)
        -> String?
    {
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

import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Localization
import Microblog
import WebPages

/// The page where admins describe the site.
struct SitePages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/admin/site", needs: .admin) { await sitePage($1, $2, .none) }
        routes.on(.post, "/admin/site") { context in
            // A character of the long texts can take nine bytes or more in a form.
            let form = try await Parameters.read(context, upTo: 4 * GatewayLimits.formBytes)
            return try await forms.answer(context, form, needs: .admin, showing: sitePage) { user, form in
                var site = Self.site(form)
                site.postLength = form["length"].map { Int($0.trimmed) ?? 0 } ?? self.site.current.postLength
                try await self.site.setSite(site, privacy: form["privacy"], by: user)
                // Forms of earlier versions have no such field.
                let previews = form["previews"].map { $0 == "on" } ?? self.previews.isOn
                if previews != self.previews.isOn { try await self.previews.turn(on: previews, by: user) }
                let say = context.language
                let saved = say("Saved. Everybody can see it now.")
                return self.site.current.isContactForVisitors ? saved : "\(saved) \(Self.contactAdvice(say))"
            }
        }
    }

    private static func site(_ form: Parameters) -> Site {
        var site = Site()
        site.name = form["name"] ?? ""
        site.description = form["description"] ?? ""
        site.about = form["about"] ?? ""
        site.contact = form["contact"] ?? ""
        site.rules = (form["rules"] ?? "").split(whereSeparator: \.isNewline).map(String.init)
        return site
    }

    private static func contactAdvice(_ say: Language) -> String {
        say(
            "People who have forgotten their password can’t sign in and write to an @name. Add a phone number, e-mail address or web address as contact."
        )
    }

    private func sitePage(_ viewer: Viewer, _ user: SignedInUser, _ outcome: FormOutcome) async -> Response {
        let site = self.site.current
        let say = viewer.say
        let isOn = previews.isOn
        let view = SiteView(
            frame: await frames.frame(say("About this place"), at: "/admin/site", viewer),
            tabs: adminTabs.tabs(.site, viewer), problem: outcome.problem, site: site,
            privacy: self.site.privacy?.text ?? "",
            rules: site.rules.joined(separator: "\n"),
            contactAdvice: site.isContactForVisitors ? nil : Self.contactAdvice(say),
            previews: [
                Choice(value: "on", label: say("Show them"), isChosen: isOn),
                Choice(value: "off", label: say("Do not show them"), isChosen: !isOn),
            ])
        return .page(view, template: "site", status: outcome.status)
    }
}

struct SiteView: FramedView {
    var frame: Frame
    var tabs: [PageTab]
    var problem: String?
    var site: Site
    var privacy: String
    /// The rules, one on each line.
    var rules: String
    /// Advice for the admin if people who are signed out cannot use the contact.
    var contactAdvice: String?
    /// Whether posts show previews of links.
    var previews: [Choice]
    let nameLimit = Site.nameLength
    let descriptionLimit = Site.descriptionLength
    let contactLimit = Site.contactLength
    let leastLength = Site.postLengths.lowerBound
    let greatestLength = Site.postLengths.upperBound
}

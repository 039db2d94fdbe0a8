import Federation
import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// Finds the person or post whose full name or URL somebody enters as a search.
struct AddressSearch: PagePart {
    let parts: PageParts

    enum Finding {
        /// The path of the page.
        case page(String)
        /// Why nothing was found.
        case problem(SearchView.Hint)
    }

    /// - Returns: nil if the text is no address, or if the search for its words can go on.
    func find(address text: String, _ context: RequestContext, _ viewer: Viewer) async throws -> Finding? {
        if let page = try await ownPage(at: text.trimmed, context.origin, viewer) { return .page(page) }
        guard viewer.isFederated else { return nil }
        guard let user = viewer.user else {
            // Strangers must not make this server contact other instances.
            let site = federation.setting.flatMap { SiteAddress($0.address) }
            guard viewer.hasAccounts, let site, RemoteAddress(text, at: site) != nil else { return nil }
            let signIn = "/login?back=\(PercentCoding.encode(WayBack.address(context)))"
            return .problem(
                .init(text: viewer.say("Sign in to find people and posts on other instances."), url: signIn))
        }
        do {
            switch try await federation.find(text, by: user) {
            // Without an account, the person's page would lead back here.
            case .person(let name)? where accounts.account(named: name) != nil:
                return PagePath.person(name).map(Finding.page)
            case .post(let id)?: return .page(PagePath.id(ofPost: id))
            default: return nil
            }
        } catch let problem as BlogError where problem.kind != .signedOut {
            return .problem(.init(text: viewer.say(problem)))
        }
    }

    /// The page to which a URL of this site leads; nil if there is no such page for this reader.
    private func ownPage(at address: String, _ origin: RequestOrigin, _ viewer: Viewer) async throws -> String? {
        switch PagePath.target(ofCopied: address, origin: origin) {
        case .person(let name)?:
            accounts.account(named: name, for: viewer.user?.reader).flatMap { PagePath.person($0.name) }
        case .topic(let name)?: PagePath.topic(name)
        case .post(let id)?:
            try await timelines.statuses([id], for: viewer.user?.reader).first.map(PagePath.status)
        case nil: nil
        }
    }
}

import ClusterStatus
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP

/// Describes the site in a sentence, for visitors and for previews of links.
struct SiteSummary: PagePart {
    let parts: PageParts

    /// Whether the cluster has enough servers to go on without one of them.
    func survivesFailure() async -> Bool {
        QuorumForesight.tolerance(await cluster.snapshot().members.count(where: \.isVoter)) > 0
    }

    /// The description that admins have written, or else a sentence that is true for this cluster.
    func sentence(_ say: Language) async -> String {
        let written = site.current.description
        guard written.isEmpty else { return written }
        return await survivesFailure() ? say(About.sentence) : say("A microblog that runs on Starling.")
    }
}

extension PagePart {
    var siteSummary: SiteSummary { SiteSummary(parts: parts) }
}

/// The site's contact, with a link if it is a user name, a web address or an email address.
struct ContactView: Encodable, Sendable {
    var text: String
    var url: String?

    init(_ contact: String) {
        text = contact
        let isPlain = contact.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7f }
        if let name = contact.wholeMatch(of: #/@(\w+)/#)?.1 {
            let name = AccountName(name)
            url = PagePath.person(name) ?? PagePath.id(ofPerson: name)
        } else if isPlain, contact.hasPrefix("https://") || contact.hasPrefix("http://") {
            url = contact
        } else if contact.contains(#/^[A-Za-z0-9._+-]+@[A-Za-z0-9.-]+$/#) {
            url = "mailto:\(contact)"
        }
    }
}

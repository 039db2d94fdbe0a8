import HTTPServer
import MicroblogHTTP
import Localization
import Microblog

/// The preview that other sites show for a link to a page.
struct LinkPreview: Encodable, Sendable {
    var url: String
    var title: String
    var description: String
    /// The picture's full address.
    var image: String?
    var imageDescription: String?
    /// `article` for a post, `profile` for a person.
    var kind = "website"
    /// How X shows the preview: `summary_large_image`, or `summary` with a small picture.
    var size = "summary"
    /// The address that tells how to embed the page (oEmbed); nil for pages that cannot be embedded.
    var embedding: String?
}

extension LinkPreview {
    /// The preview of a list of posts.
    /// - Parameter account: the timeline's person, if the viewer may know them.
    /// - Parameter origin: the beginning of this site's addresses.
    /// - Parameter description: the site's description.
    init(
        _ timeline: Timeline, _ words: (path: String, title: String), _ site: SiteService, _ account: Account?,
        _ origin: String,
        description: String, _ say: Language
    ) {
        let siteName = site.current.name
        url = origin + words.path
        title = siteName
        self.description = description
        image = origin + Asset.thumbnail.url
        show(site.look, origin)
        switch timeline {
        case .everyone: return
        case .topic: title = say("\(words.title) at \(siteName)")
        case .user:
            guard let account else { return }
            title = "\(account.plainName) (@\(account.handle))"
            let note = account.shownProfile.note
            if !note.isEmpty { self.description = note.clipped(to: 200) }
            image = origin + Avatar.url(of: account, isLarge: true)
            kind = "profile"
            size = "summary"
        }
    }

    /// Shows the site's own picture, if it has one.
    mutating func show(_ look: SiteLook, _ origin: String) {
        guard let picture = look.thumbnail else { return }
        image = origin + picture.path
        if picture.kind == .cover { size = "summary_large_image" }
    }
}

import HTMLTemplates
import Microblog
import MicroblogHTTP
import TupleSpace

/// The pictures of a local post that apps cannot show. Apps get a line in their place.
struct FurtherPictures {
    let ids: [TupleID]

    init?(of details: PostDetails) {
        guard details.attachments.count > BlogLimits.picturesPerPost else { return nil }
        ids = details.attachmentsWithoutPDFs.dropFirst(BlogLimits.picturesPerPost).map(\.id)
        guard !ids.isEmpty else { return nil }
    }

    /// The attachments that apps get.
    static func shown(of details: PostDetails) -> ArraySlice<AttachedPicture> {
        details.attachmentsWithoutPDFs.prefix(BlogLimits.picturesPerPost)
    }

    func html(of post: TupleID, origin: String) -> HTML {
        let url = origin + PagePath.pictures(of: post)
        return "<p>🖼 +\(ids.count) <a href=\"\(url)\">\(url)</a></p>"
    }

    /// The line in the text that apps edit. It names the pictures, so that a copy of a deleted post has them. Apps count an address as 23 characters.
    func text(origin: String) -> String {
        "🖼 +\(ids.count) \(origin)/?pictures=\(ids.map(\.description).joined(separator: "-"))"
    }

    /// Finds either form of the line. The author may have typed before it, or behind it.
    /// - Returns: no ids for the visible text of `html`.
    static func first(in line: Substring) -> (ids: [TupleID], range: Range<String.Index>)? {
        guard let start = line.firstIndex(of: "🖼"),
            let match = line[start...].prefixMatch(
                of: #/.\s?\+\d+\s?https?://[^/\s]+/(?:posts/\d+/pictures|\?pictures=([\d-]+))/#)
        else { return nil }
        return ((match.1 ?? "").split(separator: "-").compactMap { TupleID(String($0)) }, match.range)
    }
}

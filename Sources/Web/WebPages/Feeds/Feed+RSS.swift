import HTMLTemplates
import MicroblogHTTP
import Microblog
import TupleSpace
import WebBasics

extension Feed {
    /// The feed as RSS 2.0. Posts have no titles, as in Mastodon's feeds.
    var rss: HTML {
        """
        <?xml version="1.0" encoding="utf-8"?>
        <rss version="2.0" xmlns:atom="http://www.w3.org/2005/Atom"><channel><title>\(title)</title>\
        <link>\(page)</link><description>The newest posts</description>\
        <atom:link rel="self" type="\(FeedKind.rss.mediaType)" href="\(address(.rss))"/>\
        <lastBuildDate>\(date(lastChange))</lastBuildDate>
        \(posts.map(item).joined(separator: "\n"))
        </channel></rss>

        """
    }

    private func item(_ status: Status) -> HTML {
        """
        <item><guid isPermaLink="false">\(id(of: status))</guid><link>\(Self.address(of: status, origin))</link>\
        <pubDate>\(date(status.original.id))</pubDate>\
        <description>\(Self.warning(of: status) ?? html(of: status).markup)</description></item>
        """
    }

    private func date(_ id: TupleID) -> String { Timestamp.http(clock.time(of: id)) }
}

import BlogIndexing
import BlogModel
import BlogStore

/// A page to which people linked in the last week.
package struct TrendingPage: Sendable {
    /// The posts and people of one day, UTC.
    package struct Day: Sendable {
        package var begin: WallTime
        package var posts = 0
        package var people: Set<AccountName> = []
    }

    package var card: PreviewCard
    /// Today comes first.
    package var days: [Day]
}

extension PreviewService {
    /// The pages to which most people linked, in posts that the reader may see.
    package func trending(limit: Int, offset: Int, for reader: Reader?) -> [TrendingPage] {
        index.read { state in
            guard state.previewCards.makesPreviews else { return [] }
            let sorted = Self.linkedPages(for: reader, in: state).map { page in
                (page, count: page.days.reduce(Set()) { $0.union($1.people) }.count)
            }.sorted { ($1.count, $0.0.card.page) < ($0.count, $1.0.card.page) }
            return sorted.dropFirst(offset).prefix(limit).map { page, _ in
                var page = page
                if let id = state.previews.id(of: page.card) { page.card = state.previewCards.shown(page.card, id) }
                return page
            }
        }
    }

    /// The conditions for posts that link to a page. No post meets them if there is no preview of the page. Do not tell these two cases apart: the
    /// preview may belong to a post that the reader may not see.
    package func posts(linkingTo address: String) -> PostConditions {
        // This looks at all cards, so do it without holding the index's lock.
        let cards = index.read(\.previews.entries).filter {
            [$0.value.card.link, $0.value.card.page].contains(address)
        }
        var conditions = PostConditions()
        conditions.links = Set(cards.keys)
        return conditions
    }

    private static func linkedPages(for reader: Reader?, in state: BlogIndex.State) -> [TrendingPage] {
        let today = state.clock.now.dayNumber
        var pages: [String: TrendingPage] = [:]
        let isListed = state.listings.isListed(for: reader)
        for id in state.topicLists.newestLocal(StatusPage.lookedAt, for: reader.name) {
            let day = min(state.clock.time(of: id).dayNumber, today)
            guard day + 7 > today else { break }
            guard let card = state.previews.link(of: id).flatMap({ state.previews.entry(for: $0)?.card }),
                !card.title.isEmpty,
                !state.previewCards.isQuote(id), isListed(id), let author = state.author(ofPost: id),
                state.preferences(of: author).isDiscoverable
            else { continue }
            var page =
                pages[card.page]
                ?? TrendingPage(card: card, days: (0..<7).map { .init(begin: WallTime(dayNumber: today - $0)) })
            page.days[Int(today - day)].posts += 1
            page.days[Int(today - day)].people.insert(author)
            pages[card.page] = page
        }
        return Array(pages.values)
    }
}

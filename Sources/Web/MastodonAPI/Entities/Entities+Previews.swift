import Microblog
import TupleJSON
import WebBasics

extension Entities {
    /// The preview of a page to which a post links.
    func card(_ card: PreviewCard) -> JSON {
        let picture = card.picture
        let author: JSON = ["name": .string(card.author), "url": "", "account": nil]
        return [
            "url": .string(card.link), "title": .string(card.title), "description": .string(card.description),
            "language": .text(card.language), "type": "link", "author_name": .string(card.author), "author_url": "",
            "provider_name": .string(card.site), "provider_url": "", "html": "",
            "width": .count(picture?.image.width ?? 0), "height": .count(picture?.image.height ?? 0),
            "image": .text(picture.map { origin + $0.address }),
            "image_description": .string(card.pictureDescription), "embed_url": "",
            "blurhash": .text(picture?.blurhash),
            "published_at": .text(card.published.map { Timestamp.precise($0) }),
            "authors": .array(card.author.isEmpty ? [] : [author]),
        ]
    }

    func trending(_ page: TrendingPage) -> JSON {
        let days: [JSON] = page.days.map { day in
            [
                "day": .string(String(day.begin.seconds)), "accounts": .string(String(day.people.count)),
                "uses": .string(String(day.posts)),
            ]
        }
        return card(page.card).adding(["history": .array(days)])
    }
}

import Microblog
import TupleJSON
import TupleSpace
import WebBasics

/// Lists, filters and other things that people arrange for themselves.
extension Entities {
    func list(_ list: UserList) -> JSON {
        [
            "id": .string(list.id.description), "title": .string(list.title),
            "replies_policy": .string(list.replies.rawValue), "exclusive": .bool(list.isExclusive),
        ]
    }

    // MARK: - Filters

    func filter(_ filter: PostFilter) -> JSON {
        summary(of: filter).adding([
            "keywords": .array(filter.words.map(keyword)), "statuses": .array(filter.posts.map(filteredPost)),
        ])
    }

    private func summary(of filter: PostFilter) -> JSON {
        let action = filter.action == .blur && !knowsBlur ? PostFilter.Action.warn : filter.action
        return [
            "id": .string(filter.id.description), "title": .string(filter.title),
            "context": .array(filter.places.map { .string($0.rawValue) }), "expires_at": .text(filter.expiry),
            "filter_action": .string(action.rawValue),
        ]
    }

    func keyword(_ word: PostFilter.Word) -> JSON {
        ["id": .string(String(word.id)), "keyword": .string(word.text), "whole_word": .bool(word.isWhole)]
    }

    func filteredPost(_ post: PostFilter.Post) -> JSON {
        ["id": .string(String(post.id)), "status_id": .string(post.post.description)]
    }

    /// A filter for clients of Mastodon 3 and earlier, which have one filter for each word.
    func filter(_ filter: PostFilter, _ word: PostFilter.Word) -> JSON {
        [
            "id": .string(String(word.id)), "phrase": .string(word.text),
            "context": .array(filter.places.map { .string($0.rawValue) }), "whole_word": .bool(word.isWhole),
            "expires_at": .text(filter.expiry), "irreversible": .bool(filter.action == .hide),
        ]
    }

    /// The filters that match a post for its reader.
    func filtered(_ matches: [FilterMatch]) -> JSON {
        .array(
            matches.map { match in
                [
                    "filter": summary(of: match.filter),
                    "keyword_matches": match.words.isEmpty ? nil : .array(match.words.map { .string($0) }),
                    "status_matches": match.posts.isEmpty ? nil : .array(match.posts.map { .string($0.description) }),
                ]
            })
    }

    // MARK: - Profiles

    func featured(_ topic: FeaturedTopic, of account: Account) -> JSON {
        [
            "id": .string(topic.id.description), "name": .string(topic.name),
            "url": .string("\(url(account))/tagged/\(PercentCoding.encode(topic.name))"),
            "statuses_count": .string(String(topic.posts)),
            "last_status_at": .text(topic.lastPost.map { String(time($0).prefix(10)) }),
        ]
    }

    func preferences(_ preferences: Preferences) -> JSON {
        [
            "posting:default:visibility": .string(preferences.visibility.rawValue),
            "posting:default:sensitive": .bool(preferences.isSensitive),
            "posting:default:language": .text(preferences.language),
            "posting:default:quote_policy": .string(preferences.quotePolicy.rawValue),
            // Clients decide these by themselves.
            "reading:expand:media": "default", "reading:expand:spoilers": false,
        ]
    }
}

extension PostFilter {
    fileprivate var expiry: String? { end.map { Timestamp.precise($0) } }
}

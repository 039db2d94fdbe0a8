import Federation
import Microblog
import TupleJSON
import WebBasics

extension AutoDeletionRule {
    fileprivate var json: JSON {
        [
            "days": .count(days), "keep_pinned": .bool(keepsPinned), "keep_bookmarked": .bool(keepsBookmarked),
            "keep_direct": .bool(keepsDirect),
        ]
    }
}

/// The lists, filters, notes and other things of a user in Starling's own file.
extension PersonalExport {
    var json: JSON {
        func texts(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }
        return [
            "lists": .array(
                lists.map { list in
                    [
                        "title": .string(list.title), "replies": .string(list.replies.rawValue),
                        "exclusive": .bool(list.isExclusive), "people": .array(list.people.map { .name($0) }),
                    ]
                }), "filters": .array(filters.map(\.json)),
            "notes": .array(notes.map { ["user": .name($0.user), "note": .string($0.text)] }),
            "moderation": .array(decisions.map(\.json)),
            "pins": .array(pins.map { ["id": .string($0.id), "user": .name($0.user)] }),
            "featured_topics": texts(featuredTopics), "recommended": .array(endorsed.map { .name($0) }),
            "collections": .array(collections.map(\.json)), "blocked_servers": texts(blockedHosts),
            "preferences": preferencesJSON,
        ]
    }

    private var preferencesJSON: JSON {
        let others: JSON = [
            "visibility": .string(preferences.visibility.rawValue), "language": .text(preferences.language),
            "approve_followers": .bool(preferences.approvesFollowers),
            "quote_policy": .string(preferences.quotePolicy.rawValue), "delete_old_posts": autoDeletion?.json ?? .null,
            "scheme": .text(preferences.scheme?.rawValue),
            "read_languages": .array(preferences.readLanguages.map { .string($0) }),
        ]
        return others.adding(.object(Preferences.flags.map { .init($0.exportKey, .bool(preferences[$0])) }))
    }
}

extension PersonalExport.Collection {
    fileprivate var json: JSON {
        [
            "name": .string(name), "description": .string(description), "language": .text(language),
            "topic": .text(topic), "sensitive": .bool(isSensitive), "discoverable": .bool(isDiscoverable),
            "people": .array(people.map { .name($0) }),
        ]
    }
}

extension PersonalExport.Filter {
    fileprivate var json: JSON {
        [
            "title": .string(title), "places": .array(places.map { .string($0.rawValue) }),
            "action": .string(action.rawValue), "end": .text(end.map { Timestamp.precise($0) }),
            "words": .array(words.map { ["word": .string($0.text), "whole": .bool($0.isWhole)] }),
        ]
    }
}

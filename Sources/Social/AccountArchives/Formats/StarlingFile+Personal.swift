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
    /// The members of the file that are arrays.
    static let arrays = [
        "lists", "filters", "notes", "pins", "featured_topics", "recommended", "collections", "blocked_servers",
    ]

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
            "preferences": [
                "visibility": .string(preferences.visibility.rawValue), "sensitive": .bool(preferences.isSensitive),
                "language": .text(preferences.language), "discoverable": .bool(preferences.isDiscoverable),
                "indexable": .bool(preferences.isIndexable), "hide_follows": .bool(preferences.hidesFollows),
                "approve_followers": .bool(preferences.approvesFollowers),
                "quote_policy": .string(preferences.quotePolicy.rawValue),
                "show_media": .bool(preferences.showsMedia),
                "show_media_in_replies": .bool(preferences.showsMediaInReplies),
                "show_featured": .bool(preferences.showsFeatured),
                "delete_old_posts": autoDeletion?.json ?? .null,
            ],
        ]
    }

    /// Reads an element of one of the arrays. Malformed elements are skipped, because the others are useful without them.
    mutating func read(_ value: JSON, of array: String) {
        switch array {
        case "lists":
            guard let title = value["title"]?.string else { return }
            var list = List(title: title)
            list.replies = value["replies"]?.string.flatMap(UserList.Replies.init) ?? .list
            list.isExclusive = value["exclusive"]?.isTrue ?? false
            list.people = value["people"]?.elements.compactMap(\.name) ?? []
            lists.append(list)
        case "filters": if let filter = Filter(value) { filters.append(filter) }
        case "notes":
            guard let user = value["user"]?.name, let text = value["note"]?.string else { return }
            notes.append(.init(user: user, text: text))
        case "pins":
            if let id = value["id"]?.string { pins.append(.init(id: id, user: value["user"]?.name ?? "")) }
        case "featured_topics": if let topic = value.string { featuredTopics.append(topic) }
        case "recommended": if let name = value.name { endorsed.append(name) }
        case "blocked_servers": if let host = value.string { blockedHosts.append(host) }
        case "collections": if let collection = Collection(value) { collections.append(collection) }
        default: return
        }
    }

    mutating func read(preferences value: JSON) {
        preferences.visibility = value["visibility"]?.string.flatMap(Visibility.init) ?? .public
        preferences.isSensitive = value["sensitive"]?.isTrue ?? false
        preferences.language = value["language"]?.string
        preferences.isDiscoverable = value["discoverable"]?.isTrue ?? true
        preferences.isIndexable = value["indexable"]?.isTrue ?? true
        preferences.hidesFollows = value["hide_follows"]?.isTrue ?? false
        preferences.approvesFollowers = value["approve_followers"]?.isTrue ?? false
        preferences.quotePolicy = value["quote_policy"]?.string.flatMap(QuotePolicy.init) ?? .everybody
        preferences.showsMedia = value["show_media"]?.isTrue ?? true
        preferences.showsMediaInReplies = value["show_media_in_replies"]?.isTrue ?? true
        preferences.showsFeatured = value["show_featured"]?.isTrue ?? true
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

    fileprivate init?(_ value: JSON) {
        guard let name = value["name"]?.string else { return nil }
        self.init(name: name)
        description = value["description"]?.string ?? ""
        (language, topic) = (value["language"]?.string, value["topic"]?.string)
        isSensitive = value["sensitive"]?.isTrue ?? false
        isDiscoverable = value["discoverable"]?.isTrue ?? true
        people = value["people"]?.elements.compactMap(\.name) ?? []
    }
}

extension PersonalExport.Filter {
    fileprivate var json: JSON {
        [
            "title": .string(title), "places": .array(places.map { .string($0.rawValue) }),
            "action": .string(action.rawValue), "end": .text(end.map { Timestamp.precise(milliseconds: $0) }),
            "words": .array(words.map { ["word": .string($0.text), "whole": .bool($0.isWhole)] }),
        ]
    }

    fileprivate init?(_ value: JSON) {
        guard let title = value["title"]?.string else { return nil }
        self.init(title: title)
        places = value["places"]?.elements.compactMap { $0.string.flatMap(PostFilter.Place.init) } ?? []
        action = value["action"]?.string.flatMap(PostFilter.Action.init) ?? .warn
        end = value["end"]?.string.flatMap(WrittenTime.milliseconds)
        words =
            value["words"]?.elements.compactMap { word in
                word["word"]?.string.map { .init(text: $0, isWhole: word["whole"]?.isTrue ?? false) }
            } ?? []
    }
}

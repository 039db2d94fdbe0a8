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
        preferences.language = value["language"]?.string
        preferences.approvesFollowers = value["approve_followers"]?.isTrue ?? false
        preferences.quotePolicy = value["quote_policy"]?.string.flatMap(QuotePolicy.init) ?? .everybody
        preferences.scheme = value["scheme"]?.string.flatMap(ColourScheme.init)
        preferences.readLanguages = Array((value["read_languages"]?.elements ?? []).compactMap(\.string).prefix(100))
        for flag in Preferences.flags { preferences[flag] = value[flag.exportKey]?.isTrue ?? flag.defaultValue }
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
        language = value["language"]?.string
        topic = value["topic"]?.string
        isSensitive = value["sensitive"]?.isTrue ?? false
        isDiscoverable = value["discoverable"]?.isTrue ?? true
        people = value["people"]?.elements.compactMap(\.name) ?? []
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

    fileprivate init?(_ value: JSON) {
        guard let title = value["title"]?.string else { return nil }
        self.init(title: title)
        places = value["places"]?.elements.compactMap { $0.string.flatMap(PostFilter.Place.init) } ?? []
        action = value["action"]?.string.flatMap(PostFilter.Action.init) ?? .warn
        end = value["end"]?.string.flatMap(WallTime.init(written:))
        words =
            value["words"]?.elements.compactMap { word in
                word["word"]?.string.map { .init(text: $0, isWhole: word["whole"]?.isTrue ?? false) }
            } ?? []
    }
}

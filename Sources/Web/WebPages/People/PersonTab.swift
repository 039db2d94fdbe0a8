import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import WebBasics

/// The tabs of a person's page.
enum PersonTab: Hashable, Sendable {
    case posts, replies, pictures
    /// The person's posts with a hashtag. The tab is only there if the address names it.
    case tagged(String)

    /// The tabs that every person has.
    static let usual = [posts, replies, pictures]
    private static let taggedPath = "/tagged/"

    /// The posts on the page, or in the feed, which has no boosts.
    func selection(of timeline: Timeline, inFeed: Bool = false) -> PostSelection? {
        guard case .user(let name) = timeline else { return nil }
        return switch self {
        case .posts: .by(name, withoutReplies: !inFeed, withoutBoosts: inFeed)
        case .replies: .by(name, withoutBoosts: inFeed)
        case .pictures: .by(name, onlyImages: true)
        // Replies inherit the topic of their parent, although their author did not name it.
        case .tagged(let topic): .by(name, withoutReplies: true, withoutBoosts: true, topic: topic)
        }
    }

    func label(_ say: Language) -> String {
        switch self {
        case .posts: say("Posts")
        case .replies: say("Posts and replies")
        case .pictures: say("Media")
        case .tagged(let topic): "#\(topic.prefix(64))"
        }
    }

    func emptyText(of account: Account?, _ say: Language) -> String {
        if account?.standing == .suspended { return say("This account is suspended.") }
        if account?.remote != nil { return say("None of their posts have come here yet.") }
        return self == .pictures ? say("No media yet.") : say("No posts yet.")
    }
}

extension PersonTab: RawRepresentable {
    /// The end of the tab's address.
    var rawValue: String {
        switch self {
        case .posts: ""
        case .replies: "/with_replies"
        case .pictures: "/media"
        case .tagged(let topic): Self.taggedPath + (PagePath.component(topic) ?? "")
        }
    }

    init?(rawValue: String) {
        if let tab = Self.usual.first(where: { $0.rawValue == rawValue }) {
            self = tab
        } else if rawValue.hasPrefix(Self.taggedPath),
            let topic = PercentCoding.decode(rawValue.dropFirst(Self.taggedPath.count))
        {
            self = .tagged(topic)
        } else {
            return nil
        }
    }
}

import RichText
import Federation
import Microblog
import Localization
import TupleJSON

/// Reads the archive of a Twitter account. Its posts are in `data/tweets.js`, in older archives in `data/tweet.js`, and before 2019 in
/// `data/js/tweets/`. The profile is in `data/account.js` and `data/profile.js`.
enum TwitterFile {
    /// - Parameter variable: the variable to which the file assigns its array.
    static func isOfUse(_ variable: String) -> Bool {
        let names = variable.lowercased().split(separator: ".")
        if names.first == "grailbird" { return names.contains { $0.hasPrefix("tweets") } }
        return ["tweets", "tweet", "community_tweet", "profile", "account"].contains(where: names.contains)
    }

    /// - Parameter long: the full texts of posts that are shortened here.
    /// - Returns: nil if the entry is a boost of another person's post, or no post at all.
    static func post(_ entry: JSON, _ long: LongTweets, _ leftOut: inout SkippedItems) -> AccountExport.Post? {
        let tweet = entry["tweet"] ?? entry
        guard let written = (tweet["full_text"] ?? tweet["text"])?.string else {
            leftOut.add("Entries that are not posts")
            return nil
        }
        guard tweet["retweeted_status"] == nil, !written.hasPrefix("RT @") else {
            leftOut.add("Boosts of other people’s posts")
            return nil
        }
        guard let time = tweet["created_at"]?.string.flatMap(Self.time) else {
            leftOut.add("Posts without a date")
            return nil
        }
        var text = HTMLText.unescaped(written)
        let isCut = LongTweets.isCut(text, at: time)
        lengthen(tweet["entities"]?["urls"], ("url", "expanded_url"), in: &text)
        let pictures = ((tweet["extended_entities"] ?? tweet["entities"])?["media"]?.elements ?? []).prefix(
            linksPerPost)
        for picture in pictures {
            if let short = picture["url"]?.string, !short.isEmpty { text.replace(short, with: "") }
        }
        var post = AccountExport.Post(time: time, message: text.trimmed)
        let whole = long.whole(post.message, at: time)
        post.callPeople(at: "twitter.com")
        if let whole {
            post.beginning = post.message
            post.message = whole
            post.callPeople(at: "twitter.com")
        } else if isCut {
            post.beginning = post.message
        }
        post.id = identifier(tweet, "id") ?? ""
        // Only archives from before 2019 name the author in each tweet. See also `TwitterProtection`.
        if tweet["user"]?["protected"]?.isTrue == true { post.choice = .followers() }
        post.pictures = pictures.map { picture(of: post.id, $0) }
        post.answers = identifier(tweet, "in_reply_to_status_id").map { .init(id: $0, user: "") }
        post.details.isSensitive = tweet["possibly_sensitive"]?.isTrue ?? false
        // Codes such as `und` and `qme` mean that the post has no language.
        post.details.language = tweet["lang"]?.string.flatMap { $0.utf8.count == 2 ? $0 : nil }
        return post
    }

    private static let linksPerPost = 100

    /// - Parameter names: the members with the address in the text, and with the full address.
    static func lengthen(_ links: JSON?, _ names: (short: String, long: String), in text: inout String) {
        // The number of links is limited, because a file may contain anything, and each link makes the text longer.
        for link in (links?.elements ?? []).prefix(linksPerPost) {
            guard let short = link[names.short]?.string, let address = link[names.long]?.string, !short.isEmpty,
                address.utf8.count <= PostRules.messageBytes
            else { continue }
            text.replace(short, with: address, maxReplacements: 1)
        }
    }

    /// The picture's file in the archive. Its name begins with the id of the tweet.
    private static func picture(of tweet: String, _ media: JSON) -> AccountExport.Picture {
        func path(_ address: JSON?) -> String? {
            address?.string?.prefix { $0 != "?" }.split(separator: "/").last.map { "data/tweets_media/\(tweet)-\($0)" }
        }
        var picture = AccountExport.Picture(
            description: media["ext_alt_text"]?.string?.trimmed ?? "",
            path: path(media["media_url_https"] ?? media["media_url"]))
        // A video's address shows a still image, which archives do not contain.
        if !["photo", nil].contains(media["type"]?.string) { picture.path? += ".mp4" }
        picture.variants = (media["video_info"]?["variants"]?.elements ?? []).prefix(10).compactMap { path($0["url"]) }
        return picture
    }

    // MARK: - The profile

    /// The folder with the profile's pictures.
    static let profilePictures = "data/profile_media/"

    /// - Returns: false if the entry does not describe the account.
    static func read(profile entry: JSON, into export: inout AccountExport) -> Bool {
        if let name = entry["account"]?["accountDisplayName"]?.string {
            // Twitter allows longer names.
            export.profile.displayName = String(HTMLText.unescaped(name).prefix(Profile.nameLength))
        }
        if let profile = entry["profile"] {
            export.profile.note = HTMLText.unescaped(profile["description"]?["bio"]?.string ?? "").trimmed
            func picture(_ name: String) -> String? {
                profile[name]?.string?.split(separator: "/").last.map { profilePictures + $0 }
            }
            export.avatar = picture("avatarMediaUrl")
            export.header = picture("headerMediaUrl")
        }
        return entry["account"] != nil || entry["profile"] != nil
    }

    // MARK: - Details

    private static func identifier(_ tweet: JSON, _ name: String) -> String? {
        tweet["\(name)_str"]?.string ?? tweet[name]?.string ?? tweet[name]?.integer.map { String($0) }
    }

    /// Reads `Wed Oct 10 20:19:24 +0000 2018`, or `2012-01-03 12:22:33 +0000` in older archives.
    private static func time(_ text: String) -> WallTime? {
        let parts = text.split(separator: " ")
        if parts.count == 3 { return WallTime(written: "\(parts[0])T\(parts[1])\(parts[2])") }
        let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
        guard parts.count == 6, let month = months.firstIndex(of: String(parts[1])) else { return nil }
        let (tens, ones) = ((month + 1) / 10, (month + 1) % 10)
        return WallTime(written: "\(parts[5])-\(tens)\(ones)-\(parts[2])T\(parts[3])\(parts[4])")
    }
}

import Microblog
import MicroblogHTTP

/// The mute that a new mute replaces, or the follow that a block ends. The Undo form carries it, and brings it back.
enum FormerRelation {
    static func fields(ofMute known: Relationship) -> [FlashMessage.Undo.Field] {
        guard known.isMuting else { return [] }
        let options = known.followOptions
        let end = options.mutedUntil.map { String($0.milliseconds) } ?? "never"
        return [.init(name: "mute-ends", value: end)] + flag("hears", options.hearsMuted)
    }

    /// Nil if there was no mute, or if it has ended meanwhile.
    static func mute(in form: Parameters, at now: WallTime) -> (hearsThem: Bool, seconds: UInt64?)? {
        guard let end = form["mute-ends"] else { return nil }
        let seconds = UInt64(end).map { WallTime(milliseconds: $0).since(now).wholeSeconds }
        return seconds == 0 ? nil : (form.flag("hears"), seconds)
    }

    static func fields(ofFollow known: Relationship) -> [FlashMessage.Undo.Field] {
        guard known.isFollowing || known.hasAsked else { return [] }
        let options = known.followOptions
        let languages = FlashMessage.Undo.Field(name: "languages", value: options.languages.joined(separator: " "))
        return flag("follow", true) + flag("notify", options.wantsNotifications)
            + flag("hide-boosts", options.hidesBoosts) + [languages]
    }

    /// Nil if there was no follow.
    static func follow(in form: Parameters) -> FollowOptions? {
        guard form.flag("follow") else { return nil }
        var options = FollowOptions()
        options.wantsNotifications = form.flag("notify")
        options.hidesBoosts = form.flag("hide-boosts")
        options.languages = (form["languages"] ?? "").split(separator: " ").map(String.init)
        return options
    }

    private static func flag(_ name: String, _ isSet: Bool) -> [FlashMessage.Undo.Field] {
        isSet ? [.init(name: name, value: "yes")] : []
    }
}

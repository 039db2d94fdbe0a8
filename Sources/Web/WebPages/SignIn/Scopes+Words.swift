import Localization
import Microblog

extension Scopes {
    /// Describes each right that the scopes give.
    func rights(_ say: Language) -> [String] {
        var rights: [String] = []
        if names.contains(where: { $0.hasPrefix("read") }) { rights.append(say("Read everything that you can read")) }
        if names.contains(where: { $0.hasPrefix("write") }) { rights.append(say("Post, edit and delete in your name")) }
        if names.contains("follow") { rights.append(say("Follow, mute and block people for you")) }
        if names.contains(where: { $0.hasPrefix("admin") }) {
            rights.append(say("Do what you can do as a moderator or admin"))
        }
        return rights.isEmpty ? [say("See who you are")] : rights
    }

    /// Summarizes the scopes in a few words.
    func summary(_ say: Language) -> String {
        if allow("read"), allow("write") { return say("Full access") }
        return allow("read") && !names.contains { $0.hasPrefix("write") } ? say("Can only read") : say("Limited access")
    }
}

import Foundation

/// The emoji that the post form suggests, by their Unicode names and by the short names that people know from chats.
enum UnicodeEmoji {
    typealias Entry = (name: String, emoji: String)

    /// The most used ones come first.
    static let popular: [Entry] = """
        smile😄 joy😂 blush😊 slight_smile🙂 wink😉 heart_eyes😍 love🥰 kiss😘 sweat_smile😅 rofl🤣 laughing😆 cool😎 \
        thinking🤔 hug🤗 upside_down🙃 roll_eyes🙄 wow😮 scream😱 sad😢 sob😭 angry😠 sleeping😴 party🥳 yum😋 \
        thumbsup👍 thumbsdown👎 clap👏 thanks🙏 wave👋 muscle💪 ok👌 hooray🙌 fingers_crossed🤞 shrug🤷 facepalm🤦 eyes👀 \
        heart❤️ broken_heart💔 fire🔥 sparkles✨ tada🎉 100💯 star⭐ check✅ cross❌ warning⚠️ idea💡 rocket🚀 \
        sun☀️ rain🌧️ snow❄️ rainbow🌈 flower🌸 cat🐱 dog🐶 bird🐦 coffee☕ tea🍵 beer🍺 cake🎂 gift🎁 music🎵 bike🚲 pride🏳️‍🌈
        """.split(separator: " ").map { (String($0.dropLast()), String($0.suffix(1))) }

    private static let all = popular + [("+1", "👍"), ("pray", "🙏"), ("lol", "😂"), ("car", "🚗")] + named + flags

    private static var named: [Entry] {
        // Faces come first.
        let ranges: [ClosedRange<UInt32>] = [0x1F600...0x1FAFF, 0x1F300...0x1F5FF, 0x2190...0x2BFF]
        return ranges.joined().compactMap { number in
            // Many devices cannot draw the emoji that came after Unicode 14.
            guard let scalar = Unicode.Scalar(number), case let facts = scalar.properties, facts.isEmoji,
                !facts.isEmojiModifier, let age = facts.age, age.major <= 14, let name = facts.name
            else { return nil }
            return (code(name), String(scalar) + (facts.isEmojiPresentation ? "" : "\u{FE0F}"))
        }
    }

    /// A flag is its country's code in regional indicator letters.
    private static var flags: [Entry] {
        let english = Locale(identifier: "en")
        return Locale.Region.isoRegions.map(\.identifier).filter { $0.count == 2 }.sorted().map { region in
            let letters = region.unicodeScalars.compactMap { Unicode.Scalar($0.value - 0x41 + 0x1F1E6) }
            let name = english.localizedString(forRegionCode: region) ?? region
            return (code("flag \(name)"), String(String.UnicodeScalarView(letters)))
        }
    }

    private static func code(_ name: String) -> String {
        name.lowercased().split { !$0.isLetter && !$0.isNumber }.joined(separator: "_")
    }

    /// The emoji with this name, those whose names begin so, and those with such a word, in that order.
    static func matching(_ begin: String) -> [Entry] {
        let (word, starting) = (Array("_\(begin)".utf8), all.filter { $0.name.hasPrefix(begin) })
        let found = starting.filter { $0.name == begin } + starting + all.filter { $0.name.utf8.contains(word) }
        var seen: Set<String> = []
        return found.filter { seen.insert($0.emoji).inserted }
    }
}

import Microblog
import Localization
import MicroblogHTTP
import TupleJSON
import WebBasics

/// The texts for scripts. They ask for them with `say("New posts")`, and find them on the page.
enum ScriptTexts {
    static func json(of scripts: [Asset], in language: Language) -> String {
        let calls = scripts.flatMap {
            String(decoding: $0.bytes, as: UTF8.self).pieces(separatedByBytesOf: "say(\"").dropFirst()
        }
        let keys = Set(calls.map { String($0.prefix { $0 != "\"" }) })
        let texts = Languages.texts(language.code).filter { keys.contains($0.key) }
        return JSON.object(
            texts.sorted { $0.key < $1.key }.map { text in
                let forms = text.value.sorted { $0.key.rawValue < $1.key.rawValue }
                return .init(text.key, .object(forms.map { .init($0.key.rawValue, .string($0.value)) }))
            }
        ).text
    }
}

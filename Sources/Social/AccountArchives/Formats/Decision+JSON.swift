import Microblog
import TupleJSON
import TupleSpace
import WebBasics

extension Decision {
    /// The decision as the person sees it, without the moderator's name.
    package var json: JSON {
        func time(_ time: WallTime?) -> JSON { .text(time.map { Timestamp.iso8601($0) }) }
        let appeal: JSON? = appeal.map {
            ["text": .string($0.text), "state": .string($0.state.rawValue), "answer": .string($0.answer)]
        }
        return [
            "id": .string(id.description), "user": .name(name), "kind": .string(kind.rawValue), "text": .string(text),
            "rules": .array(rules.map { .string($0.text) }), "until": time(until), "ended": time(ended),
            "post": .text(post == nil ? nil : excerpt), "appeal": appeal ?? .null,
        ]
    }
}

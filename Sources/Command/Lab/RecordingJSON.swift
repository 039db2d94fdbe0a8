import Simulation
import TupleJSON

/// Writes steps for viewer.js. Most steps change little, so they name their parts by their places in one list of different values.
struct RecordingJSON {
    private(set) var values: [JSON] = []
    private var places: [String: Int] = [:]
    private var servers: [RunRecording.Server: JSON] = [:]

    mutating func json(_ step: RunRecording.Step) -> JSON {
        let state = step.state
        let timers = state.timers.map { timer -> JSON in
            timer.map { .array([.number($0.left), .number($0.longest)]) } ?? .null
        }
        return [
            "kind": .string(step.kind.rawValue), "time": .number(step.microseconds), "text": .string(step.sentence),
            "servers": .array(state.servers.map { place(of: $0) }),
            "messages": .array(state.messages.map { place(of: $0) }), "timers": place(.array(timers)),
            "cuts": place(Self.pairs(state.cuts)), "oneWayCuts": place(Self.pairs(state.oneWayCuts)),
            "tuples": place(Self.texts(state.tuples)), "takes": place(Self.texts(state.takes)),
        ]
    }

    private mutating func place(of message: RunRecording.Message) -> JSON {
        place([
            "from": .count(message.from), "to": .count(message.to), "kind": .string(message.kind.rawValue),
            "words": .string(message.words), "sent": .number(message.microseconds.lowerBound),
            "arrives": .number(message.microseconds.upperBound),
        ])
    }

    private mutating func place(of server: RunRecording.Server) -> JSON {
        if let known = servers[server] { return known }
        let log = server.log.map {
            place([
                "index": .number($0.index), "term": .number($0.term), "words": .string($0.words),
                "label": .string($0.label),
            ])
        }
        let followers: [JSON] = server.followers.map {
            ["name": .string($0.name), "next": .number($0.next), "match": .number($0.match)]
        }
        let members = place([
            "words": .string(server.members.words), "voters": Self.texts(server.members.voters),
            "oldVoters": Self.texts(server.members.oldVoters), "learners": Self.texts(server.members.learners),
        ])
        let new = place([
            "name": .string(server.name), "role": .string(server.role), "term": .number(server.term),
            "vote": .text(server.vote), "votes": Self.texts(server.votes), "commit": .number(server.commit),
            "snapshot": .number(server.snapshot), "synced": .number(server.synced), "log": .array(log),
            "followers": .array(followers), "members": members, "tuples": server.tuples.map(Self.texts) ?? .null,
        ])
        servers[server] = new
        return new
    }

    private mutating func place(_ value: JSON) -> JSON {
        let text = value.text
        if let known = places[text] { return .count(known) }
        places[text] = values.count
        values.append(value)
        return .count(values.count - 1)
    }

    private static func texts(_ all: [String]) -> JSON { .array(all.map { .string($0) }) }
    private static func pairs(_ all: [[Int]]) -> JSON { .array(all.map { .array($0.map { .count($0) }) }) }
}

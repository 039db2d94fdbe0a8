import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import WebPages
import ZoneInfo

/// The page on which an event is made or changed.
struct EventFormView: FramedView {
    typealias Field = FormPage.Field

    struct Cancelling: Encodable, Sendable {
        var url: String
        var isCancelled: Bool
    }

    var frame: Frame
    var heading: String
    var action: String
    var key: String
    /// A problem that belongs to no field.
    var problem: String?
    var hasProblems: Bool
    var fields: [Field]
    /// Nil for a new event.
    var cancelling: Cancelling?
    let zoneScript = Asset.zoneScript.url

    /// - Parameter audiences: nil for an event that exists.
    static func fields(_ entered: EnteredEvent, audiences: [(value: String, label: String)]?, _ say: Language)
        -> [Field]
    {
        func field(_ name: EnteredEvent.Field, _ label: String, _ type: String = "text") -> Field {
            Field(
                name: name.rawValue, label: label, type: type, value: entered[name],
                isRequired: ![.end, .place, .description].contains(name), isProse: true,
                rows: name == .description ? 4 : nil, error: entered.problems[name].map { say($0) })
        }
        func list(_ name: EnteredEvent.Field, _ label: String, _ choices: [(value: String, label: String)]) -> Field {
            let options: [HTML] = ([("", say("Choose one"))] + choices).map { value, label in
                "<option value=\"\(value)\"\(value == entered[name] ? " selected" : "")>\(label)</option>"
            }
            var menu = field(name, label)
            menu.needsChoice = true
            menu.options = options.joined()
            return menu
        }
        func repeated(_ time: EnteredEvent.Field, _ name: EnteredEvent.Field, _ label: String) -> Field? {
            guard let times = entered.times(time), times.count == 2 else { return nil }
            let labels = [say("Before the clocks go back"), say("After the clocks go back")]
            return list(name, label, zip(times, labels).map { ($0.offsetText, "\($1) (\($0.offsetText))") })
        }
        var zones = Self.zones
        if let zone = entered.zone?.name, !zones.contains(where: { $0.value == zone }) {
            zones.append((zone, zone))
        }
        let all: [Field?] = [
            audiences.map { list(.audience, say("Who can read it"), $0) },
            field(.title, say("Title")), field(.start, say("Begins"), "datetime-local"),
            repeated(.start, .startOffset, say("Which beginning?")),
            field(.end, say("Ends (optional)"), "datetime-local"), repeated(.end, .endOffset, say("Which end?")),
            list(.zone, say("Time zone"), zones), field(.place, say("Place (optional)")),
            field(.description, say("Description (optional)")),
        ]
        return all.compactMap { $0 }
    }

    /// The city comes first, so that people can type its name in the list.
    private static var zones: [(value: String, label: String)] {
        (ZoneTables.system.names + ["UTC"]).map { name in
            (
                value: name,
                label: name.split(separator: "/").reversed().joined(separator: ", ").replacing("_", with: " ")
            )
        }.sorted { $0.label < $1.label }
    }
}

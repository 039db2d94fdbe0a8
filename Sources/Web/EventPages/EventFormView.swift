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
        var isOpen: Bool
        var typedReason: String
        /// Nil unless the event repeats.
        var datesURL: String?
    }

    struct Weekly: Encodable, Sendable {
        var isOn: Bool
        /// Whether the stored event repeats.
        var repeats: Bool
        /// See `EventPlan.isStalled`.
        var isStalled: Bool
    }

    /// The fields in the three parts of the form.
    struct Fields: Encodable, Sendable {
        var first: [Field]
        var zone: Field
        /// The chosen zone. If there is one, the form folds the list away.
        var zoneLabel: String?
        var last: [Field]
    }

    var frame: Frame
    var heading: String
    var action: String
    /// The title of somebody else's event, whose words the viewer cannot change.
    var keptTitle: String?
    var key: String
    /// A problem that belongs to no field.
    var problem: String?
    var hasProblems: Bool
    var fields: Fields
    /// Nil for a new event.
    var cancelling: Cancelling?
    /// Nil if the viewer cannot change that.
    var weekly: Weekly?
    let zoneScript = Asset.zoneScript.url

    /// - Parameter audiences: nil for an event that exists.
    static func fields(
        _ entered: EnteredEvent, audiences: [(value: String, label: String)]?, hasWords: Bool, _ say: Language
    )
        -> Fields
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
        let first: [Field?] = [
            audiences.map { list(.audience, say("Who can read it"), $0) },
            hasWords ? field(.title, say("Title")) : nil, field(.start, say("Begins"), "datetime-local"),
            repeated(.start, .startOffset, say("Which beginning?")),
            field(.end, say("Ends (optional)"), "datetime-local"), repeated(.end, .endOffset, say("Which end?")),
        ]
        return Fields(
            first: first.compactMap { $0 }, zone: list(.zone, say("Time zone"), zones),
            zoneLabel: zones.first { $0.value == entered[.zone] }?.label,
            last: [field(.place, say("Place (optional)"))]
                + (hasWords ? [field(.description, say("Description (optional)"))] : []))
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

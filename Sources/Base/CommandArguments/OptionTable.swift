/// Options and flags that a program derives from a list, instead of declaring a property for each.
///
/// The value has the words of each row's key. They are empty if the command line lacks that parameter.
@propertyWrapper
public struct OptionTable<Key: Hashable & Sendable>: Sendable, TableProperty {
    public enum Kind: Sendable {
        /// The last value counts.
        case option
        /// All values count.
        case repeatedOption
        /// A flag that stands for this value.
        case flag(String)
    }

    public typealias Row = (key: Key, name: String, kind: Kind, help: ArgumentHelp)

    private let keys: [Key]
    private let storages: [Storage<[String]>]
    var fields: [any Field] { storages }

    public var wrappedValue: [Key: [String]] { Dictionary(zip(keys, storages.map(\.value)), uniquingKeysWith: +) }

    public init(_ rows: [Row]) {
        keys = rows.map(\.key)
        storages = rows.map { row in
            func parameter(_ kind: Parameter.Kind) -> Parameter { Parameter(kind, .customLong(row.name), row.help) }
            return switch row.kind {
            case .option: Storage(parameter(.option), default: []) { uses, _ in uses.suffix(1).map(\.word) }
            case .repeatedOption: Storage(many: parameter(.option), default: [])
            case .flag(let value): Storage(parameter(.flag), default: []) { _, _ in [value] }
            }
        }
    }
}

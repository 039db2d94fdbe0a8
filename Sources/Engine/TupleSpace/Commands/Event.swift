/// A change of a tuple, as subscribers see it.
public struct Event: Equatable, Sendable {
    public enum Kind: UInt8, Sendable {
        case write = 0
        case take
        /// A held tuple returned to its place, because its session ended or released it.
        case giveBack
        /// The tuple's lease ended.
        case expire
        /// This tuple replaced another one under the same id.
        case replace

        /// The kind's name in JSON and on the command line.
        public var word: String {
            switch self {
            case .write: "write"
            case .take: "take"
            case .giveBack: "return"
            case .expire: "expire"
            case .replace: "replace"
            }
        }

        /// Whether the tuple is visible right after the event.
        public var makesVisible: Bool {
            switch self {
            case .write, .giveBack, .replace: true
            case .take, .expire: false
            }
        }
    }

    public var position: Position
    public var kind: Kind
    public var space: String
    public var tuple: StoredTuple
    /// The user who made the change; empty for an anonymous caller.
    public var caller: String

    public init(position: Position, kind: Kind, space: String, tuple: StoredTuple, caller: String) {
        self.position = position
        self.kind = kind
        self.space = space
        self.tuple = tuple
        self.caller = caller
    }
}

import Federation
import TupleJSON

/// Reads `data/protected-history.js` of a Twitter archive, which lists when the account was protected and opened.
enum TwitterProtection {
    static let path = "data/protected-history.js"
    static let byteLimit = 1 << 20

    /// Whether the last change protected the account. A file that cannot be read counts as protection.
    static func isProtected(by file: [UInt8]) -> Bool {
        guard let start = file.firstIndex(of: UInt8(ascii: "[")), let end = file.lastIndex(of: UInt8(ascii: "]")),
            start < end, let history = try? JSONParser.parse(Array(file[start...end]))
        else { return true }
        let changes = history.elements.map { $0["protectedHistory"] ?? $0 }
        func time(_ change: JSON) -> String? { change["protectedAt"]?.string }
        // The times are in ISO 8601, so their texts have their order.
        let newest = changes.compactMap(time).max()
        return changes.contains { change in
            (time(change) ?? newest) == newest && change["action"]?.string?.lowercased() != "unprotect"
        }
    }
}

import Localization
import TupleSpace

/// The name and size by which a post shows a PDF.
package struct FileLabel: Hashable, Sendable {
    /// The bytes of a name without its ending. File systems allow 255, and browsers add a number to a second download.
    package static let nameBytes = 200
    package static let sign: Character = "📎"
    private static let ending = ".pdf"

    /// One line without folders. It ends in `.pdf`, so that no system runs the download as a program.
    package let name: String
    package let byteCount: Int

    /// - Parameter name: any text.
    package init(name: String, byteCount: Int) {
        let last = name.unicodeScalars.split { $0 == "/" || $0 == "\\" }.last.map(Array.init) ?? []
        let visible = last.prefix(4 * Self.nameBytes).filter {
            $0.properties.isWhitespace || $0.properties.generalCategory != .control && !$0.properties.isBidiControl
        }
        var stem = visible.split(whereSeparator: \.properties.isWhitespace)
            .map { String(String.UnicodeScalarView($0)) }.joined(separator: " ")[...]
        if stem.lowercased().hasSuffix(Self.ending) { stem.removeLast(Self.ending.count) }
        stem = stem.drop { $0 == "." || $0 == " " }
        while stem.utf8.count > Self.nameBytes { stem.removeLast() }
        self.name = (stem.isEmpty ? "document" : String(stem)) + Self.ending
        self.byteCount = max(0, byteCount)
    }

    /// The name, and the same with spaces if its words run together, as in `BudgetPlan2026.pdf`.
    package var searchedNames: [String] {
        var (spaced, last) = ("", Character(" "))
        for next in name {
            let beginsWord =
                last.isLowercase && next.isUppercase || last.isLetter && next.isNumber || last.isNumber && next.isLetter
            spaced += beginsWord ? " \(next)" : String(next)
            last = next
        }
        return spaced == name ? [name] : [name, spaced]
    }

    /// The address of a PDF. It has no key, because each request is checked.
    package static func path(of file: TupleID) -> String { "/files/\(file)" }

    package static func size(ofBytes byteCount: Int) -> Phrase {
        func rounded(_ unit: Double) -> String { String(max(1, Int((Double(byteCount) / unit).rounded()))) }
        return byteCount < 1_000 << 10 ? Phrase("\(rounded(1_024)) kB") : Phrase("\(rounded(1_048_576)) MB")
    }

    /// The label as plain text, for readers of all languages.
    package var line: String { "\(Self.sign) \(name) (\(Self.size(ofBytes: byteCount).description))" }
}

extension PostDetails {
    package var hasPDF: Bool { attachments.contains { $0.label != nil } }

    /// The attachments that apps and other instances can show.
    package var attachmentsWithoutPDFs: [AttachedPicture] { attachments.filter { $0.label == nil } }

    /// Adds a line for each PDF to the text of a push notification.
    package func namingPDFs(after text: String) -> String {
        ([text].filter { !$0.isEmpty } + attachments.compactMap { $0.label?.line }).joined(separator: "\n")
    }
}

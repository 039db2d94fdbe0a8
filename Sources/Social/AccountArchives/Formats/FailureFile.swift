import Localization
import Microblog
import TupleSpace
import WebBasics

/// The failed entries of imports, with their reasons, as CSV. Importing the file tries them again.
package enum FailureFile {
    package static let name = "not-imported.csv"

    private enum Column: String, CaseIterable {
        case kind = "Not imported"
        case address = "Entry"
        case reason = "Reason"
        case detail = "List or note"
        case showsBoosts = "Boosts"
        case notifies = "Notifications"
        case languages = "Languages"
        case mutedUntil = "Muted until"
    }

    package static func text(_ rows: [ImportRow], say: (Phrase) -> String) -> String {
        func cell(_ column: Column, _ row: ImportRow) -> String {
            switch (column, row.kind) {
            case (.kind, _): row.kind.rawValue
            case (.address, _): row.address
            case (.reason, _): row.failure.map(say) ?? ""
            case (.detail, _): row.detail
            case (.showsBoosts, .follow): "\(!row.options.hidesBoosts)"
            case (.notifies, .follow): "\(row.options.wantsNotifications)"
            case (.notifies, .mute): "\(row.options.hearsMuted)"
            case (.showsBoosts, _), (.notifies, _): ""
            case (.languages, _): row.options.languages.joined(separator: " ")
            case (.mutedUntil, _): row.options.mutedUntil.map { Timestamp.precise($0) } ?? ""
            }
        }
        return SeparatedText.csv(
            [Column.allCases.map(\.rawValue)] + rows.map { row in Column.allCases.map { cell($0, row) } })
    }

    /// - Returns: false if the table is another kind of file.
    static func read(_ table: [SeparatedText.Row], into export: inout AccountExport, _ leftOut: inout SkippedItems)
        -> Bool
    {
        // Sorting a sheet moves its header.
        guard let header = table.first(where: isHeader) else { return false }
        for line in table where line != header {
            let cells = zip(header.fields, line.fields).compactMap { name, text in
                text.isEmpty ? nil : Column(rawValue: name).map { ($0, text) }
            }
            guard let row = row(Dictionary(cells) { first, _ in first }) else {
                leftOut.add("Damaged entries", line.fields.joined(separator: ", "))
                continue
            }
            if row.kind == .other { leftOut.add("Entries that need their original file") }
            export.add(row)
        }
        return true
    }

    static func isHeader(_ line: SeparatedText.Row) -> Bool {
        line.fields.contains(Column.kind.rawValue) && line.fields.contains(Column.address.rawValue)
    }

    private static func row(_ cells: [Column: String]) -> ImportRow? {
        guard let kind = cells[.kind].flatMap({ ImportRow.Kind(rawValue: $0.lowercased()) }),
            let address = cells[.address],
            let showsBoosts = SeparatedText.flag(cells[.showsBoosts] ?? "true"),
            let notifies = SeparatedText.flag(cells[.notifies] ?? "false")
        else { return nil }
        var row = ImportRow(kind, address, detail: cells[.detail] ?? "")
        row.options.hidesBoosts = !showsBoosts
        row.options.wantsNotifications = notifies && kind == .follow
        row.options.hearsMuted = notifies && kind == .mute
        row.options.languages = (cells[.languages] ?? "").split(separator: " ").map(String.init)
        if let end = cells[.mutedUntil] {
            guard let time = WallTime(written: end) else { return nil }
            row.options.mutedUntil = time
        }
        return row
    }
}

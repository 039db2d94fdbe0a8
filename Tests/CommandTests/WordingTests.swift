import CommandArguments
import PluralNouns
import Testing

@testable import starling

@Suite("The words of the command line") struct WordingTests {
    @Test(
        "A command that people guess leads to the real one",
        arguments: [
            ("status", "cluster status"), ("status --json", "cluster status"), ("help status", "cluster status"),
            ("backup", "operator snapshot save"), ("admin backup --help", "operator snapshot save"),
            ("restore night.backup", "operator snapshot restore"), ("cluster restore", "operator snapshot restore"),
        ])
    func guesses(line: String, command: String) throws {
        let words = line.split(separator: " ").map(String.init)
        let error = try #require(throws: (any Error).self) { try StarlingCommand.parseAsRoot(words) }
        let told = CLIError(explaining: error, root: StarlingCommand.self)
        #expect(told.exitCode == .wrongUsage && told.text.contains("Did you mean 'starling \(command)'"), "\(told)")
    }

    @Test("Only the number 1 has the singular") func plurals() {
        #expect([0, 1, 2].map { "\($0, "entry", "entries")" } == ["0 entries", "1 entry", "2 entries"])
        #expect([1, 1_001].map { Figures.count($0, "tuple") } == ["1 tuple", "1,001 tuples"])
    }

    @Test("A table has no empty field below a title") func emptyCells() {
        var table = Table(("", .left), ("A", .left), ("B", .left))
        table.add("", "", "x")
        #expect(table.lines == ["  A  B", "  -  x"])
    }
}

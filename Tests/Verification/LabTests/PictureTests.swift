import Foundation
import Repository
import Testing

@testable import Lab

/// The pictures of docs/lessons.md are what the program draws now. With `STARLING_REWRITE_SCRIPTS=1` they are drawn anew; look at them
/// before keeping them.
@Suite("Pictures of the lab")
struct PictureTests {
    private static let documents = Repository.url("docs")

    @Test("The page shows what the program draws now", arguments: Scenario.all.indices)
    func picture(_ number: Int) throws {
        let scenario = Scenario.all[number]
        let name = "pictures/lab-\(scenario.name).svg"
        let file = Self.documents.appendingPathComponent(name)
        let drawn = VectorDiagram(outcomes[number]).text
        if ProcessInfo.processInfo.environment["STARLING_REWRITE_SCRIPTS"] == "1" {
            return try drawn.write(to: file, atomically: true, encoding: .utf8)
        }
        let isSame = try String(contentsOf: file, encoding: .utf8) == drawn
        #expect(isSame, "\(name) is old: STARLING_REWRITE_SCRIPTS=1 swift test --filter LabTests")
        let page = try String(contentsOf: Self.documents.appendingPathComponent("lessons.md"), encoding: .utf8)
        #expect(page.contains(name) && page.contains("starling lab \(scenario.name)"))
    }

    @Test("Words in a picture are escaped") func wordsAreEscaped() {
        var canvas = Canvas()
        canvas.write("a < b & c > d", x: 0, style: "plain")
        #expect(canvas.picture(title: "1 < 2").contains("a &lt; b &amp; c &gt; d"))
        #expect(canvas.picture(title: "1 < 2").contains("<title>1 &lt; 2</title>"))
    }

    @Test("Text fits a terminal of a hundred columns", arguments: Scenario.all.indices)
    func textFits(_ number: Int) {
        for line in Narration(outcomes[number]).text.split(separator: "\n") {
            #expect(line.count <= 100, "\(line)")
        }
    }
}

@testable import BlogModel
import RecordCoding
import Testing
import TupleSpace

struct RecordFormatTests {
    private enum Column: Int, CaseIterable { case user, text }

    @Test("Writers, readers and templates agree wherever the tag is", arguments: 0...2)
    func tag(position: Int) throws {
        let format = RecordFormat<Column>("note", at: position)
        var fields: [Value] = [.string("user"), .string("text")]
        fields.insert(.string("note"), at: position)
        #expect(format.fields { .string("\($0)") } == fields)
        let row = try #require(format.row(fields))
        #expect(row[.user].text == "user")
        #expect(row[.text].text == "text")
        #expect(format.template([.user: .string("user")]) == row.template(ignoring: .text))
    }

    @Test("A tuple with another tag or length has no row")
    func otherKinds() {
        let format = RecordFormat<Column>("note")
        #expect(format.row([.string("other"), .null, .null]) == nil)
        #expect(format.row([.string("note"), .null]) == nil)
        #expect(RecordFormat<Column>(nil).matches([.string("note"), .null]))
    }

    @Test("A personal record's template leaves the named columns open")
    func personalTemplate() {
        let note = PersonalRecord.note(by: "bob", user: .name("ann"), text: .string("tea"))
        #expect(note.template(ignoring: .text) == Template.strings("note", "bob", "ann", nil))
    }
}

import Microblog
import InputFiles
import Localization
import TupleJSON

/// Errors for files that cannot be imported.
extension BlogError {
    static func unreadable(_ why: Phrase) -> BlogError { BlogError(.invalid, "That file cannot be read: \(why).") }

    /// - Parameter location: the part of the file that contains the text.
    static func unreadable(_ location: Phrase, _ found: InputText.NoText) -> BlogError {
        let location = Phrase("\(location), line \(found.line), column \(found.column)")
        return found.encodingName.map {
            .unreadable("\(location) is not UTF-8: the file seems to be \($0). Save it as UTF-8 in an editor")
        } ?? .unreadable("\(location) is not text: the file is damaged, or of another kind")
    }

    static func unreadable(_ location: Phrase, _ error: MalformedJSON) -> BlogError {
        .unreadable("\(location): malformed JSON at line \(error.line), column \(error.column): \(error.reason)")
    }
}

import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The three buttons that answer an event.
package struct AnswerForm {
    private let post: TupleID
    private let given: EventAnswer?
    private let fields: PostFormFields
    private let say: Language

    init(_ post: TupleID, given: EventAnswer?, _ fields: PostFormFields, _ say: Language) {
        (self.post, self.given, self.fields, self.say) = (post, given, fields, say)
    }

    /// - Parameter back: the page to which the form leads. It must have an element with the id `post-ID`.
    package init(_ event: ShownEvent, back: String, _ viewer: Viewer) {
        self.init(event.id, given: event.answer, PostFormFields(token: viewer.formToken, back: back), viewer.say)
    }

    package var html: HTML {
        let buttons: [HTML] = EventAnswer.allCases.map { answer in
            """
            <button class="button" type="submit" id="answer-\(post.description)-\(answer.rawValue)" name="choice" \
            value="\(answer.rawValue)" aria-pressed="\(String(given == answer))">\(say(answer.title))</button>
            """
        }
        return
            "<form method=\"post\" action=\"/posts/\(post.description)/vote\">\(fields.html)\(buttons.joined())</form>"
    }
}

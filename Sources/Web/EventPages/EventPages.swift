import HTTPServer
import WebPages

/// The pages of events.
package enum EventPages {
    package static func routes(_ parts: PageParts) -> Routes {
        Routes(areas: [
            // These come first, because `/events/:id` also matches their paths.
            EventFormPages(parts: parts),
            EventDatesPages(parts: parts),
            AgendaPages(parts: parts),
            EventReadingPages(parts: parts),
            MailedAnswerPages(parts: parts),
        ])
    }
}

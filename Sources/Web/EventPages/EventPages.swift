import HTTPServer
import Microblog
import WebPages

/// The pages of events. Like `WebPages`, this type only makes the areas.
package enum EventPages {
    package static func makeRoutes(microblog: Microblog, parts: PageParts) -> Routes {
        var routes = Routes(.page)
        // These come first, because `/events/:id` also matches `/events/new`.
        EventFormPages(
            clock: microblog.clock, events: microblog.events, groups: microblog.groups, posts: microblog.posts,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms
        ).addRoutes(to: &routes)
        EventReadingPages(
            clock: microblog.clock, events: microblog.events, groups: microblog.groups, viewers: parts.viewers,
            frames: parts.frames
        ).addRoutes(to: &routes)
        return routes
    }
}

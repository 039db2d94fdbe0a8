import EventPages
import HTTPServer
import Microblog
import WebPages

/// The pages of groups. Like `WebPages`, this type only makes the areas.
package struct GroupPages {
    private let microblog: Microblog
    private let parts: PageParts

    package init(microblog: Microblog, parts: PageParts) {
        self.microblog = microblog
        self.parts = parts
    }

    /// Makes the areas. Their routes keep them alive.
    package func makeRoutes() -> Routes {
        var routes = Routes(.page)
        let (groups, news) = (microblog.groups, microblog.notifications.groups)
        let heads = GroupHeads(accounts: microblog.accounts, groups: groups, frames: parts.frames)
        GroupListPages(
            clock: microblog.clock, groups: groups, news: news, timelines: microblog.timelines,
            viewers: parts.viewers, frames: parts.frames
        ).addRoutes(to: &routes)
        GroupSettingsPages(
            groups: groups, news: news, timelines: microblog.timelines, viewers: parts.viewers, frames: parts.frames,
            forms: parts.forms,
            flash: parts.flash, heads: heads
        ).addRoutes(to: &routes)
        // The first route that matches answers, and `/groups/:id` also matches `/groups/new` above.
        GroupTimelinePages(
            news: news, nextEvents: NextEvents(events: microblog.events), viewers: parts.viewers, heads: heads,
            timelineViews: parts.timelineViews,
            postForms: parts.postForms
        ).addRoutes(to: &routes)
        GroupMemberPages(groups: groups, viewers: parts.viewers, forms: parts.forms, heads: heads)
            .addRoutes(to: &routes)
        GroupAddingPages(
            groups: groups, timelines: microblog.timelines, viewers: parts.viewers, forms: parts.forms, heads: heads
        ).addRoutes(to: &routes)
        return routes
    }
}

import HTTPServer
import WebPages

/// The pages of groups.
package enum GroupPages {
    package static func routes(_ parts: PageParts) -> Routes {
        Routes(areas: [
            GroupListPages(parts: parts),
            GroupSettingsPages(parts: parts),
            // The first route that matches answers, and `/groups/:id` also matches `/groups/new` above.
            GroupTimelinePages(parts: parts),
            GroupFilePages(parts: parts),
            GroupMemberPages(parts: parts),
            GroupAddingPages(parts: parts),
            GroupLinkPages(parts: parts),
        ])
    }
}

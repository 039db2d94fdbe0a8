import HTTPServer
import Microblog
import WebPages

/// The pages on which moderators and admins run the site.
///
/// Like `WebPages`, this type only makes the areas. Each route names the role that it needs: the module itself
/// restricts nobody. The state of the servers and the restore of a new site need no account.
package struct StaffPages {
    private let microblog: Microblog
    private let parts: PageParts
    private let adminTabs: AdminTabs

    package init(microblog: Microblog, parts: PageParts) {
        self.microblog = microblog
        self.parts = parts
        adminTabs = AdminTabs(moderation: microblog.moderation, spam: microblog.spam)
    }

    /// Makes the areas. Their routes keep them alive.
    package func makeRoutes() -> Routes {
        var routes = Routes(.page)
        addOverview(to: &routes)
        addModeration(to: &routes)
        addSpam(to: &routes)
        addSite(to: &routes)
        addFederation(to: &routes)
        addOperation(to: &routes)
        addCluster(to: &routes)
        return routes
    }

    private func addOverview(to routes: inout Routes) {
        OverviewPages(
            accounts: microblog.accounts, backups: microblog.backups, blocklists: microblog.blocklists,
            clock: microblog.clock, federation: microblog.federation, log: microblog.log, mail: microblog.mail,
            moderation: microblog.moderation, pictures: microblog.pictures, restoring: microblog.restoring,
            site: microblog.site, spam: microblog.spam, cluster: parts.cluster, viewers: parts.viewers,
            frames: parts.frames, forms: parts.forms, adminTabs: adminTabs, guide: parts.guide
        ).addRoutes(to: &routes)
        ActivityLogPages(
            accounts: microblog.accounts, auditLog: microblog.auditLog, clock: microblog.clock, viewers: parts.viewers,
            frames: parts.frames, adminTabs: adminTabs
        ).addRoutes(to: &routes)
    }

    private func addModeration(to routes: inout Routes) {
        let measures = Measures(
            accounts: microblog.accounts, auditLog: microblog.auditLog, decisions: microblog.decisions,
            moderation: microblog.moderation, posts: microblog.posts, site: microblog.site)
        let moderationViews = ModerationViews(
            moderation: microblog.moderation, frames: parts.frames, adminTabs: adminTabs)
        ReportPages(
            accounts: microblog.accounts, auditLog: microblog.auditLog, clock: microblog.clock,
            decisions: microblog.decisions, moderation: microblog.moderation, posts: microblog.posts,
            site: microblog.site, viewers: parts.viewers, forms: parts.forms, measures: measures,
            moderationViews: moderationViews
        ).addRoutes(to: &routes)
        OpenAppealPages(
            decisions: microblog.decisions, viewers: parts.viewers, forms: parts.forms,
            decisionViews: parts.decisionViews, moderationViews: moderationViews
        ).addRoutes(to: &routes)
        ApplicantPages(
            accounts: microblog.accounts, clock: microblog.clock, viewers: parts.viewers, forms: parts.forms,
            moderationViews: moderationViews
        ).addRoutes(to: &routes)
        AccountListPages(
            accounts: microblog.accounts, clock: microblog.clock, decisions: microblog.decisions,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms, adminTabs: adminTabs
        ).addRoutes(to: &routes)
        let personPages = PersonPages(
            accounts: microblog.accounts, auditLog: microblog.auditLog, clock: microblog.clock,
            decisions: microblog.decisions, moderation: microblog.moderation, pictures: microblog.pictures,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms, adminTabs: adminTabs,
            decisionViews: parts.decisionViews, measures: measures)
        personPages.addRoutes(to: &routes)
        RightsPages(
            accounts: microblog.accounts, sessions: microblog.sessions, viewers: parts.viewers, frames: parts.frames,
            forms: parts.forms, personPages: personPages
        ).addRoutes(to: &routes)
        AccountActionPages(
            accounts: microblog.accounts, exports: microblog.exports, sessions: microblog.sessions,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms, flash: parts.flash
        ).addRoutes(to: &routes)
    }

    private func addSpam(to routes: inout Routes) {
        let spamFrames = SpamFrames(spam: microblog.spam, frames: parts.frames, adminTabs: adminTabs)
        SpamWavePages(
            accounts: microblog.accounts, clock: microblog.clock, federationAdmin: microblog.federationAdmin,
            spam: microblog.spam, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            spamFrames: spamFrames
        ).addRoutes(to: &routes)
        SpamRulePages(
            clock: microblog.clock, spam: microblog.spam, viewers: parts.viewers, forms: parts.forms,
            spamFrames: spamFrames
        ).addRoutes(to: &routes)
        BlocklistPages(
            blocklists: microblog.blocklists, clock: microblog.clock, viewers: parts.viewers, forms: parts.forms,
            spamFrames: spamFrames
        ).addRoutes(to: &routes)
    }

    private func addSite(to routes: inout Routes) {
        SitePages(
            previews: microblog.previews, site: microblog.site, viewers: parts.viewers, frames: parts.frames,
            forms: parts.forms, adminTabs: adminTabs
        ).addRoutes(to: &routes)
        AppearancePages(
            pictures: microblog.pictures, site: microblog.site, limits: parts.limits, webSessions: parts.webSessions,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms, adminTabs: adminTabs
        ).addRoutes(to: &routes)
        GroupRulePages(
            groups: microblog.groups, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            adminTabs: adminTabs
        ).addRoutes(to: &routes)
        AccessPages(
            access: microblog.access, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            adminTabs: adminTabs
        ).addRoutes(to: &routes)
        InvitationPages(
            accounts: microblog.accounts, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            adminTabs: adminTabs
        ).addRoutes(to: &routes)
        SecondFactorPages(
            sessions: microblog.sessions, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            adminTabs: adminTabs
        ).addRoutes(to: &routes)
        TopicPages(
            site: microblog.site, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            adminTabs: adminTabs
        ).addRoutes(to: &routes)
        AnnouncingPages(
            announcements: microblog.announcements, site: microblog.site, viewers: parts.viewers, frames: parts.frames,
            forms: parts.forms, adminTabs: adminTabs, announcementViews: parts.announcementViews
        ).addRoutes(to: &routes)
        EmojiPages(
            pictures: microblog.pictures, limits: parts.limits, webSessions: parts.webSessions, viewers: parts.viewers,
            frames: parts.frames, forms: parts.forms, adminTabs: adminTabs
        ).addRoutes(to: &routes)
    }

    private func addFederation(to routes: inout Routes) {
        let ruleImport = RuleImportPages(
            federationAdmin: microblog.federationAdmin, viewers: parts.viewers, frames: parts.frames,
            forms: parts.forms)
        ruleImport.addRoutes(to: &routes)
        FederationPages(
            clock: microblog.clock, federationAdmin: microblog.federationAdmin, cluster: parts.cluster,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms, adminTabs: adminTabs,
            ruleImport: ruleImport
        ).addRoutes(to: &routes)
        RelayPages(
            federationAdmin: microblog.federationAdmin, viewers: parts.viewers, frames: parts.frames,
            forms: parts.forms, adminTabs: adminTabs
        ).addRoutes(to: &routes)
    }

    private func addOperation(to routes: inout Routes) {
        MailServerPages(
            mail: microblog.mail, viewers: parts.viewers, frames: parts.frames, forms: parts.forms,
            adminTabs: adminTabs
        ).addRoutes(to: &routes)
        StoragePages(
            pictures: microblog.pictures, site: microblog.site, cluster: parts.cluster, viewers: parts.viewers,
            frames: parts.frames, adminTabs: adminTabs
        ).addRoutes(to: &routes)
        QueuePages(
            clock: microblog.clock, store: microblog.store, viewers: parts.viewers, frames: parts.frames,
            forms: parts.forms, adminTabs: adminTabs
        ).addRoutes(to: &routes)
        BackupPages(
            backups: microblog.backups, clock: microblog.clock, posts: microblog.posts, restoring: microblog.restoring,
            sessions: microblog.sessions, site: microblog.site, cluster: parts.cluster, viewers: parts.viewers,
            frames: parts.frames, forms: parts.forms, adminTabs: adminTabs
        ).addRoutes(to: &routes)
        RestorePages(
            backups: microblog.backups, passwords: parts.passwords, viewers: parts.viewers, frames: parts.frames,
            setupSecret: parts.setupSecret
        ).addRoutes(to: &routes)
        SpacePages(
            sessions: microblog.sessions, store: microblog.store, cluster: parts.cluster, tuples: parts.tuples,
            viewers: parts.viewers, frames: parts.frames
        ).addRoutes(to: &routes)
    }

    private func addCluster(to routes: inout Routes) {
        let clusterPages = ClusterPages(
            blogView: microblog.view, clock: microblog.clock, notifications: microblog.notifications,
            site: microblog.site, cluster: parts.cluster, webSessions: parts.webSessions, viewers: parts.viewers,
            frames: parts.frames)
        clusterPages.addRoutes(to: &routes)
        ClusterActionPages(
            sessions: microblog.sessions, cluster: parts.cluster, webSessions: parts.webSessions,
            viewers: parts.viewers, frames: parts.frames, forms: parts.forms, clusterPages: clusterPages
        ).addRoutes(to: &routes)
    }
}

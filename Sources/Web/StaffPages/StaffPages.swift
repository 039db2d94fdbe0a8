import HTTPServer
import WebPages

/// The pages on which moderators and admins run the site.
///
/// Each route names the role that it needs: the module itself restricts nobody. The state of the servers and the restore
/// of a new site need no account, nor do the queues of a site without accounts.
package enum StaffPages {
    package static func routes(_ parts: PageParts) -> Routes {
        Routes(areas: [
            // Overview
            OverviewPages(parts: parts),
            ActivityLogPages(parts: parts),
            // Moderation
            ReportPages(parts: parts),
            OpenAppealPages(parts: parts),
            ApplicantPages(parts: parts),
            AccountListPages(parts: parts),
            PersonPages(parts: parts),
            RightsPages(parts: parts),
            AccountActionPages(parts: parts),
            // Spam
            SpamWavePages(parts: parts),
            SpamRulePages(parts: parts),
            BlocklistPages(parts: parts),
            // Site
            SitePages(parts: parts),
            AppearancePages(parts: parts),
            GroupRulePages(parts: parts),
            AccessPages(parts: parts),
            InvitationPages(parts: parts),
            SecondFactorPages(parts: parts),
            TopicPages(parts: parts),
            AnnouncingPages(parts: parts),
            EmojiPages(parts: parts),
            // Federation
            RuleImportPages(parts: parts),
            FederationPages(parts: parts),
            RelayPages(parts: parts),
            // Operation
            MailServerPages(parts: parts),
            StoragePages(parts: parts),
            QueuePages(parts: parts),
            BackupPages(parts: parts),
            RestorePages(parts: parts),
            SpacePages(parts: parts),
            // Cluster
            ClusterPages(parts: parts),
            ClusterActionPages(parts: parts), MachinePages(parts: parts),
        ])
    }
}

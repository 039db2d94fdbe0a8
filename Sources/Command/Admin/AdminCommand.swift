import CommandArguments

struct AdminCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "admin", abstract: "Manage accounts, groups, topics, invitations, tokens and policies.",
        discussion: """
              starling admin user create alice --role admin        the first account
              starling admin site --name 'Elm Street' --rule 'Be kind.'
              starling admin invite --people 50
              starling admin topic grant news --post alice         only she may post there
              starling admin usage                                 storage used by each user
              starling admin audit
              starling admin token create --user alice
              starling admin policy set blog '{"write":[["signed-in"],[{"caller-in":0}]],"take":[[{"caller-in":0},{"role":"admin"}]]}'
              STARLING_TOKEN=… starling tuple write blog '["alice","distsys","hi"]'

            These commands need the operator file of the cluster. For `token` and `policy`, the token of \
            a user with the role admin is enough, except to create tokens on a site with accounts, or to change the \
            policies of the microblog's own spaces. Admins without the file use the page /admin. On servers that run without \
            encryption (--no-curve) everybody is an admin.
            """,
        subcommands: [
            UserCommand.self, SiteCommand.self, FederationCommand.self, SpamCommand.self, TopicRightsCommand.self,
            AdminGroupCommand.self, InviteCommand.self,
            SignUpCommand.self, AppealCommand.self, AccessCommand.self,
            AnnouncementCommand.self, MailCommand.self, ProviderCommand.self, UsageCommand.self, AuditCommand.self,
            SecondFactorCommand.self, ReplaceSecretsCommand.self, ReopenCommand.self, RebuildIndexCommand.self,
            TokenCommand.self,
            PolicyCommand.self,
        ])
}

import CommandArguments
import Microblog
import PluralNouns
import TupleJSON

extension SitePicture.Kind: ExpressibleByArgument {}

struct SiteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "site", abstract: "Show or change the site's name, texts, contact and colour.",
        discussion: """
              starling admin site
              starling admin site --name 'Elm Street' --contact ann@elm.example
              starling admin site --rule 'Be kind.' --rule 'No advertising.'
              starling admin site --accent '#7a2e8e' --privacy 'We keep **no** statistics.'
              starling admin site --link-previews on

            Omitted settings do not change. An empty text clears a setting.
            """)

    @Option(help: ArgumentHelp("The site's name, up to \(Site.nameLength, "character").", valueName: "text"))
    var name: String?
    @Option(help: ArgumentHelp("A description in one sentence.", valueName: "text"))
    var description: String?
    @Option(help: ArgumentHelp("A longer description, in Markdown.", valueName: "text"))
    var about: String?
    @Option(help: ArgumentHelp("A privacy text in Markdown, instead of the standard one.", valueName: "text"))
    var privacy: String?
    @Option(help: ArgumentHelp("The colour from which the light and dark themes follow.", valueName: "#rrggbb"))
    var accent: String?
    @Option(help: ArgumentHelp("Remove a picture. The page /admin/appearance adds them.", valueName: "picture"))
    var remove: [SitePicture.Kind] = []
    @Option(
        help: ArgumentHelp(
            "A phone number, an e-mail address or a web address. People who are signed out can't write to an @name.",
            valueName: "text"))
    var contact: String?
    @Option(help: ArgumentHelp("The maximum number of characters in a post, from 500 to 5000.", valueName: "n"))
    var postLength: Int?
    @Option(help: ArgumentHelp("A rule; may be repeated. These replace all previous rules.", valueName: "text"))
    var rule: [String] = []
    @Option(
        help: ArgumentHelp(
            "on or off: posts show the title and a picture of linked pages, which the servers fetch.",
            valueName: "choice"))
    var linkPreviews: LinkPreviews?
    @OptionGroup var connection: ConnectionOptions
    @Flag(help: "Print JSON.")
    var json = false

    enum LinkPreviews: String, ExpressibleByArgument, CaseIterable { case on, off }

    func run() async throws {
        let (site, hasPreviews, privacy, accent) = try await OperatorStore.use(connection, needsAddress: true) {
            microblog in
            try await change(microblog)
            return (
                try await microblog.site.readSite(), try await microblog.previews.readIsOn(),
                try await microblog.site.readPrivacy(), try await microblog.site.readAccent()?.text ?? ""
            )
        }
        guard !json else {
            return Terminal.json([
                "name": .string(site.name), "description": .string(site.description), "about": .string(site.about),
                "contact": .string(site.contact), "rules": .array(site.rules.map { .string($0) }),
                "link_previews": .bool(hasPreviews), "privacy": .string(privacy), "accent": .string(accent),
            ])
        }
        Terminal.line("name: \(site.name)")
        for (what, text) in [("description", site.description), ("contact", site.contact), ("accent", accent)]
        where !text.isEmpty {
            Terminal.line("\(what): \(text)")
        }
        for (number, rule) in site.rules.enumerated() { Terminal.line("rule \(number + 1): \(rule)") }
        Terminal.line("link previews: \(hasPreviews ? "on" : "off")")
        if !site.about.isEmpty { Terminal.lines("\n\(site.about)") }
        if !privacy.isEmpty { Terminal.lines("\nprivacy:\n\(privacy)") }
    }

    private func change(_ microblog: Microblog) async throws {
        let former = try await microblog.site.readSite()
        let site = changed(former)
        let colour = try accent.flatMap { $0.isEmpty ? nil : try Colour(parsing: $0) }
        let hasTexts = site != former || privacy != nil
        guard hasTexts || linkPreviews != nil || accent != nil || !remove.isEmpty else { return }
        // The first account deletes everything that anybody could have written before, including these settings.
        guard try await !microblog.accounts.confirmNoAccounts() else {
            throw CLIError(.failed, "there are no accounts yet: starling admin user create NAME --role admin")
        }
        if hasTexts { try await microblog.site.setSite(site, privacy: privacy, byOperator: operatorName) }
        if let linkPreviews { try await microblog.previews.turn(on: linkPreviews == .on, byOperator: operatorName) }
        if accent != nil { try await microblog.site.setAccent(colour, by: .operator(operatorName)) }
        for picture in remove { try await microblog.site.remove(picture, by: .operator(operatorName)) }
    }

    private func changed(_ former: Site) -> Site {
        var site = former
        if let name { site.name = name }
        if let description { site.description = description }
        if let about { site.about = about }
        if let contact { site.contact = contact }
        if let postLength { site.postLength = postLength }
        if !rule.isEmpty { site.rules = rule }
        return site
    }
}

import Federation
@testable import Microblog
@testable import MicroblogFixtures
import Testing

@Suite("Lifting a rule")
struct LiftedRuleTests {
    private static func rule(_ kind: HostRule.Kind) -> HostRule {
        var rule = HostRule(kind, "bea@b.example", comment: "rude")
        rule.refusesPictures = true
        return rule
    }

    @Test("The end of a suspension brings back the rule before it", arguments: [true, false])
    func suspension(isOnSpamPage: Bool) async throws {
        try await FederatedMicroblog.use { site in
            try await site.federation.remember(FederatedMicroblog.person("bea"))
            for former in [nil, Self.rule(.accept), Self.rule(.limit)] {
                if let former { try await site.federationAdmin.set(former, by: site.alice) }
                for reason in ["spam", ""] {
                    let outcome = try await site.blog.spam.perform(
                        .suspend, on: ["bea@b.example"], reason: reason, by: .user(site.alice))
                    #expect(outcome.done == 1)
                }
                // A second click changes nothing.
                for _ in 0..<2 {
                    if isOnSpamPage {
                        _ = try await site.blog.spam.perform(.restore, on: ["bea@b.example"], by: .user(site.alice))
                    } else {
                        try await site.blog.decisions.lift(.suspension, of: "bea@b.example", by: .user(site.alice))
                    }
                    let found = try await site.federationAdmin.rule(for: "bea@b.example")
                    #expect(found?.rule == former)
                }
            }
        }
    }

    @Test("The end of a limit lets no pictures in, and makes no exception from the instance's limit")
    func limit() async throws {
        try await FederatedMicroblog.use { site in
            try await site.federation.remember(FederatedMicroblog.person("bea"))
            try await site.federationAdmin.set(Self.rule(.limit), by: site.alice)
            try await site.blog.decisions.lift(.limit, of: "bea@b.example", by: .user(site.alice))
            let found = try await site.federationAdmin.rule(for: "bea@b.example")
            #expect(found?.rule == Self.rule(.accept) && !site.blog.decisions.isLimited("bea@b.example"))
            try await site.federationAdmin.set(HostRule(.limit, "b.example"), by: site.alice)
            #expect(site.blog.decisions.isLimited("bea@b.example"))
        }
    }

    @Test("A block's tuple keeps its comments apart from those of the replaced rule", arguments: ["", "for all"])
    func format(publicComment: String) {
        var (former, block) = (Self.rule(.limit), HostRule(.block, "bea@b.example", comment: "spam"))
        (former.publicComment, block.publicComment) = (publicComment, publicComment)
        block.remember(former)
        #expect(HostRule(block.fields) == block && block.lifted == former)
    }
}

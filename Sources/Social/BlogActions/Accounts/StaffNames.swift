import BlogModel

/// Names that seem to belong to the staff.
enum StaffNames {
    /// Whether the name is one of them or looks like one: `Admin_1`, `the_moderators`, `supp0rt`.
    static func contains(_ name: AccountName) -> Bool {
        let letters = name.key.filter { $0 != "_" }
        let withoutNumber = letters.drop(while: \.isNumber).reversed().drop(while: \.isNumber).reversed()
        let lookAlikes: [Character: Character] = ["0": "o", "1": "i", "3": "e", "4": "a", "5": "s", "7": "t"]
        return [String(withoutNumber), String(letters.map { lookAlikes[$0] ?? $0 })].contains { text in
            text.wholeMatch(
                of:
                    #/(the|our|real|official|site|server)?(admin|administrator|administration|sysadmin|sysop|root|mod|moderator|moderation|support|help|helpdesk|staff|team|operator|owner|official|system|security|abuse|webmaster|hostmaster|postmaster|noreply|info|contact|starling)(s|team|staff)?/#
            ) != nil
        }
    }
}

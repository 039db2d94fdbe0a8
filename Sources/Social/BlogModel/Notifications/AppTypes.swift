/// Fits notifications to Mastodon's apps. They drop a type that they do not know, and one even shows an empty list.
package enum AppTypes {
    /// Stands in a subscription whose app has no switch for `status`. The member's choice in each group then decides.
    package static let groupAlert = "groups"
    /// The alerts that a subscription can name. `admin.sign_up` never occurs here.
    package static let alerts =
        NotificationKind.allCases.filter { ($0 == .boost || $0.apiName == $0.rawValue) && !$0.has(.isGroupNotice) }.map(
            \.apiName) + ["admin.sign_up"]
    /// The types that one request of an app asks for.
    package struct Selection: Sendable {
        private let types: [String]
        private let unwanted: [String]
        private let takesFallbacks: Bool

        /// - Parameter takesFallbacks: whether the app has sent `supported_types`.
        package init(types: [String] = [], excluding unwanted: [String] = [], takesFallbacks: Bool = false) {
            (self.types, self.unwanted, self.takesFallbacks) = (types, unwanted, takesFallbacks)
        }

        /// Whether the app gets one of our own kinds as a mention, because it may not know the type.
        package func showsAsMention(_ kind: NotificationKind) -> Bool {
            kind.has(.isOurOwn) && !(types.isEmpty ? takesFallbacks : types.contains(kind.apiName))
        }

        package func type(of kind: NotificationKind) -> String { (showsAsMention(kind) ? .mention : kind).apiName }

        /// The kinds that the app gets in its list.
        package var kinds: Set<NotificationKind> {
            guard !types.isEmpty || !unwanted.isEmpty else { return AppTypes.allKinds }
            return AppTypes.allKinds.filter { kind in
                let type = type(of: kind)
                return (types.isEmpty || types.contains(type))
                    && !unwanted.contains { $0 == type || $0 == kind.apiName }
            }
        }
    }

    private static let allKinds = Set(NotificationKind.allCases)

    /// The type of a push message; nil if a subscription with these alerts gets none.
    package static func pushed(_ kind: NotificationKind, alerts: [String]) -> String? {
        if alerts.contains(kind.apiName) { return kind.apiName }
        let (mention, status) = (NotificationKind.mention.apiName, NotificationKind.status.apiName)
        if kind.has(.isOurOwn) || kind.has(.isAboutEvent) {
            let isNews = kind.has(.isAboutEvent) || kind.has(.isGroupNotice)
            return alerts.contains { $0 == mention || isNews && $0 == status || kind == .eventChange && $0 == "update" }
                ? mention : nil
        }
        // An app without the switch may not know the type either.
        return (kind == .groupPost || kind == .groupNews) && alerts.contains(groupAlert) ? mention : nil
    }
}

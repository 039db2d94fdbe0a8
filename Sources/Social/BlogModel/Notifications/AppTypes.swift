/// Fits notifications to Mastodon's apps. They drop a type that they do not know, and one even shows an empty list.
package enum AppTypes {
    /// Stands in a subscription whose app has no switch for `status`. The member's choice in each group then decides.
    package static let groupAlert = "groups"
    /// The alerts that a subscription can name. `admin.sign_up` never occurs here.
    package static let alerts =
        NotificationKind.allCases.filter { ($0 == .boost || $0.apiName == $0.rawValue) && !$0.has(.isGroupNotice) }.map(
            \.apiName) + ["admin.sign_up"]
    /// The kinds for an app that asks for no types.
    package static let usual = Set(NotificationKind.allCases).subtracting(NotificationKind.all(with: .isOurOwn))

    /// The kinds that an app gets in its list.
    /// - Parameter takesFallbacks: whether it has sent `supported_types`.
    package static func listed(types: [String], excluding unwanted: [String], takesFallbacks: Bool) -> Set<
        NotificationKind
    > {
        let kinds = takesFallbacks || !types.isEmpty ? Set(NotificationKind.allCases) : usual
        guard !types.isEmpty || !unwanted.isEmpty else { return kinds }
        return kinds.filter { (types.isEmpty || types.contains($0.apiName)) && !unwanted.contains($0.apiName) }
    }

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

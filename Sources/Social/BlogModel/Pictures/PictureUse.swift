/// Says for two minutes that a picture was posted or deleted: see `PictureService.steps(toShow:by:)`.
package enum PictureUse: String {
    case shown = "picture shown"
    case removed = "picture removed"

    package enum Column: Int, CaseIterable { case user, picture }
    package var layout: RecordLayout<Column> {
        RecordLayout(
            rawValue, in: BlogSpaces.own, limits: .owner(.tiny, .perOwner(100_000)),
            onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)
    }
}

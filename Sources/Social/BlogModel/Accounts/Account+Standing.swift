/// A suspension and a departure are separate decisions, so the beginning or the end of one never ends the other.
extension Account {
    package var hasLeft: Bool { standing == .left || hasAlsoLeft }

    package mutating func suspend() {
        let hadLeft = hasLeft
        standing = .suspended
        hasAlsoLeft = hadLeft
    }

    package mutating func liftSuspension() {
        if standing == .suspended { standing = hasAlsoLeft ? .left : .active }
    }

    package mutating func leave() {
        if standing == .suspended { hasAlsoLeft = true } else { standing = .left }
    }

    package mutating func bringBack() {
        if standing == .left { standing = .active }
        hasAlsoLeft = false
    }

    /// One step towards a standing. Somebody who is suspended and has left becomes active only by two.
    package mutating func move(towards goal: Standing) {
        switch goal {
        case .active: if hasLeft { bringBack() } else { liftSuspension() }
        case .suspended: suspend()
        case .left: leave()
        case .deleted: (standing, profile) = (.deleted, Profile())
        }
    }
}

extension Account.Standing {
    private static let both = "suspended and left"

    /// The stored form.
    package func text(hasAlsoLeft: Bool) -> String { hasAlsoLeft ? Self.both : rawValue }

    package static func read(_ text: String) -> (standing: Self, hasAlsoLeft: Bool)? {
        text == both ? (.suspended, true) : Self(rawValue: text).map { ($0, false) }
    }
}

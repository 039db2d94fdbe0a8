/// One step of a story in `ConvergenceWorld`.
enum ConvergenceAction: Sendable {
    enum Local: Sendable {
        case post, reply, edit, delete, pin

        static let weighted: [Local] = [.post, .post, .reply, .reply, .edit, .edit, .delete, .pin, .pin, .pin]
    }

    enum Remote: Sendable {
        case post, edit, editTwice, delete, pin, suspend

        static let weighted: [Remote] = [.post, .post, .edit, .editTwice, .delete, .pin, .suspend, .suspend]
    }

    /// Ada changes one of her posts.
    case ada(Local)
    /// Bea or Carl changes something.
    case remote(Remote)
    // These begin something, or end it if it has begun. The number says how often.
    case follow(Int), block(Int), boost(Int), suspendBob(Int)
    case like, messageGroup, withdrawQuote
    case loseEndOfFollow, outageAtBeas, outageAtCarls, endThingsDuringBlock, leaveAndReturn
    case replaceKey
    /// Makes a backup, or restores it if there is one.
    case backUpOrRestore
    /// Waits until both sides agree.
    case agree

    static func drawn(by random: inout SeededChoices) -> ConvergenceAction {
        let times = 1 + random.number(below: 3)
        let others: [ConvergenceAction] = [
            .follow(times), .follow(times), .block(times), .block(times), .boost(times), .suspendBob(times), .like,
            .messageGroup, .withdrawQuote, .loseEndOfFollow, .outageAtBeas, .outageAtCarls, .endThingsDuringBlock,
            .leaveAndReturn, .replaceKey, .backUpOrRestore, .backUpOrRestore, .backUpOrRestore,
        ]
        return random.one(of: Local.weighted.map(ada) + Remote.weighted.map(remote) + others)
    }
}

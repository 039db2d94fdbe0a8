/// One attempt to bring an activity to the inboxes of an instance. It decides which requests are needed, and what their
/// responses mean together.
package struct InboxAttempt: Sendable {
    /// After this many failures in a row, the cause is the instance or the activity, and the other inboxes wait.
    private static let failuresInARow = 16
    /// The same for substitutes. GoToSocial responds with 500 at the inbox of an account that it does not have.
    private static let failingSubstitutes = 3

    private var inboxes: ArraySlice<String> = []
    private var substitutes: ArraySlice<String>
    private var inFlight = 0
    private var failures = 0
    private var isAccepted = false
    private var isHalted = false
    private var isSubstituting = false
    private var worst = DeliveryOutcome.nothing
    private var worstOfSubstitutes = DeliveryOutcome.nothing

    /// - Parameters:
    ///   - inboxes: each of these needs the activity.
    ///   - substitutes: these get it one after another, until any inbox of the instance has accepted it.
    ///   - receipts: those of earlier attempts.
    package init(inboxes: [String], substitutes: [String], receipts: Set<InboxReceipt>) {
        func has(_ inbox: String, accepted: Bool) -> Bool {
            !receipts.isEmpty && receipts.contains(InboxReceipt(inbox, isAccepted: accepted))
        }
        self.substitutes = substitutes.filter { !has($0, accepted: false) }[...]
        isAccepted = substitutes.contains { has($0, accepted: true) }
        for inbox in inboxes {
            if has(inbox, accepted: true) {
                isAccepted = true
            } else if has(inbox, accepted: false) {
                worst = .answered(status: 403)
            } else {
                self.inboxes.append(inbox)
            }
        }
    }

    /// The inboxes that may still get a request.
    package var remaining: [String] { Array(inboxes) + (isAccepted ? [] : Array(substitutes)) }

    /// The worst response. Those of substitutes count only if no inbox has accepted the activity.
    package var outcome: DeliveryOutcome { worst.orWorse(isAccepted ? .answered(status: 202) : worstOfSubstitutes) }

    /// The inbox of a request that can begin now. If there is none and none is in flight, the attempt is over.
    package mutating func next() -> String? {
        guard !isHalted, inFlight < FederationLimits.inboxesAtOnce else { return nil }
        if inboxes.isEmpty {
            guard inFlight == 0, !isAccepted, !substitutes.isEmpty, !outcome.concernsInstance,
                !isSubstituting || failures < Self.failingSubstitutes
            else { return nil }
            isSubstituting = true
        }
        inFlight += 1
        return inboxes.popFirst() ?? substitutes.popFirst()
    }

    /// - Returns: the receipt, if the response is final and a later attempt may need to know it.
    package mutating func finish(_ inbox: String, _ response: DeliveryOutcome) -> InboxReceipt? {
        inFlight -= 1
        isAccepted = isAccepted || response.isAcceptance
        if isSubstituting {
            worstOfSubstitutes = worstOfSubstitutes.orWorse(response)
        } else {
            worst = worst.orWorse(response)
        }
        failures = response.isFinal || response.lacksInbox ? 0 : failures + 1
        if response.isRateLimit || failures >= Self.failuresInARow { isHalted = true }
        let isDone = inFlight == 0 && inboxes.isEmpty && (isAccepted || substitutes.isEmpty) && outcome.isFinal
        return response.isFinal && !isDone ? InboxReceipt(inbox, isAccepted: response.isAcceptance) : nil
    }
}

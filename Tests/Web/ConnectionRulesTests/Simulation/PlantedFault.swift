import HTTPMessages
import StarlingSockets

@testable import HTTPServer

/// A defence of the connection, switched off from outside: the fault erases a part of the state, or falsifies an input or an effect.
/// So the server's own code has no switches.
enum PlantedFault: String, CaseIterable {
    case startsNextRequestEarly, ignoresConnectionClose, ignoresStop, repeatsContinue
    case losesBodyBytes, takesCutBodyForWhole
    case sendsBodyForHEAD, sendsChunksToHTTP10, allowsExcessBytes, allowsMissingBytes, endsCutStreamWithoutReset
    case neverPausesReading, ignoresFullSocket, hidesUnreadBytes
    case renewsTimeForHead, acceptsAnyUploadSpeed, acceptsAnyReadingSpeed, dropsBodyForever, awaitsCloseFrameForever
    case forgetsTimerHasFired, forgivesUnansweredPings
    case missesHangUpWhilePaused, leavesWriterWaiting
    case takesWrittenForDelivered, forgetsReply, deliversLostReply, givesTupleAfterHangUp
    case losesEarlyFrames
    case neverResumesReading, omitsContinue, closesWithUnreadInput, countsOwnDelayAgainstClient

    /// The rule that must find the fault.
    var rule: Violation.Rule {
        switch self {
        case .startsNextRequestEarly, .ignoresConnectionClose, .ignoresStop, .repeatsContinue, .allowsMissingBytes:
            .order
        case .losesBodyBytes, .takesCutBodyForWhole: .requestBody
        case .sendsBodyForHEAD, .sendsChunksToHTTP10, .allowsExcessBytes, .endsCutStreamWithoutReset: .responseFraming
        case .neverPausesReading, .ignoresFullSocket, .hidesUnreadBytes: .boundedBuffers
        case .renewsTimeForHead, .acceptsAnyUploadSpeed, .acceptsAnyReadingSpeed, .dropsBodyForever,
            .awaitsCloseFrameForever, .forgetsTimerHasFired, .forgivesUnansweredPings:
            .deadline
        case .missesHangUpWhilePaused, .leavesWriterWaiting: .handlerIsTold
        case .takesWrittenForDelivered, .forgetsReply, .deliversLostReply, .givesTupleAfterHangUp: .replyFate
        case .losesEarlyFrames: .webSocket
        case .neverResumesReading, .omitsContinue, .closesWithUnreadInput, .countsOwnDelayAgainstClient: .service
        }
    }

    /// Damages the state before an input, and returns the input that the state gets instead.
    func distort(_ input: HTTPConnectionState.Input, _ state: inout HTTPConnectionState) -> HTTPConnectionState.Input {
        damageExchange(before: input, &state)
        damageConnection(before: input, &state)
        switch (self, input) {
        case (.ignoresFullSocket, .wrote(_, let written)): return .wrote(unsent: 0, written: written)
        case (.takesWrittenForDelivered, .kernel(var counts?)):
            counts.isEverything = true
            return .kernel(counts)
        case (.missesHangUpWhilePaused, .kernel(var counts?)):
            counts.isEstablished = true
            return .kernel(counts)
        default: return input
        }
    }

    /// The effect that is performed instead; nil for none.
    func distort(_ effect: HTTPConnectionState.Effect) -> HTTPConnectionState.Effect? {
        switch (self, effect) {
        case (.neverPausesReading, .setReading(false)), (.neverResumesReading, .setReading(true)): nil
        case (.hidesUnreadBytes, .noteUnread), (.leavesWriterWaiting, .partWritten(.failure)): nil
        case (.takesCutBodyForWhole, .bodyRead(.failure(.cutOff))): .bodyRead(.success(nil))
        case (.deliversLostReply, .close): .close(reset: false)
        default: effect
        }
    }

    private func damageExchange(before input: HTTPConnectionState.Input, _ state: inout HTTPConnectionState) {
        guard var exchange = state.exchange else { return }
        switch (self, input) {
        case (.startsNextRequestEarly, .received) where !exchange.isReceiving: return state.exchange = nil
        case (.ignoresConnectionClose, .respond): exchange.isLast = false
        case (.repeatsContinue, .readBody): exchange.awaitsContinue = true
        case (.omitsContinue, .readBody): exchange.awaitsContinue = false
        case (.losesBodyBytes, .received): exchange.body = []
        case (.sendsBodyForHEAD, .respond): exchange.isHead = false
        case (.sendsChunksToHTTP10, .respond): exchange.isHTTP10 = false
        case (.allowsExcessBytes, .writePart(let bytes)):
            if case .begun(.length(let rest)) = exchange.answer {
                exchange.answer = .begun(.length(remaining: max(rest, bytes.count)))
            }
        case (.allowsMissingBytes, .endResponse):
            if case .begun(.length) = exchange.answer { exchange.answer = .begun(.length(remaining: 0)) }
        case (.endsCutStreamWithoutReset, .abort) where exchange.answer == .begun(.endOfConnection):
            exchange.answer = .begun(.chunks)
        case (.acceptsAnyUploadSpeed, .received): exchange.speed.note(moved: MinimumSpeed.bytes)
        case (.countsOwnDelayAgainstClient, .readBody) where exchange.isReceiving:
            exchange.waitsSince = exchange.waitsSince ?? state.now
        default: return
        }
        state.exchange = exchange
    }

    private func damageConnection(before input: HTTPConnectionState.Input, _ state: inout HTTPConnectionState) {
        switch (self, input) {
        case (.ignoresStop, _): state.isStopping = false
        case (.renewsTimeForHead, .received): state.hasPartialHead = false
        case (.acceptsAnyReadingSpeed, .kernel): state.deadlines.readCheck?.acknowledged = nil
        case (.dropsBodyForever, _) where state.exchange?.answer == .complete: state.deadlines.abort = nil
        case (.awaitsCloseFrameForever, _) where state.webSocket != nil: state.deadlines.abort = nil
        // The stale time keeps the connection from setting a later timer.
        case (.forgetsTimerHasFired, .kernel) where state.deadlines.timer == nil: state.deadlines.timer = state.now
        case (.forgivesUnansweredPings, .ping): state.webSocket?.receive([0x8a, 0x80, 0, 0, 0, 0])
        case (.forgetsReply, .wrote): state.writtenReply = nil
        case (.givesTupleAfterHangUp, .respond): state.isHungUp = false
        case (.losesEarlyFrames, .respond(let response)) where response.status == .switchingProtocols:
            _ = state.parser.takeUnused()
        case (.closesWithUnreadInput, _):
            if case .ending = state.stage { state.stage = .ending(dropsInputUntil: state.now) }
        default: break
        }
    }
}

/// The actor that keeps a `TCPStream`, and receives its events.
public protocol StreamOwner: LoopActor {
    /// Only the loop calls this, so it never runs during a call of a stream's method.
    func handle(_ event: TCPStream.Event)
}

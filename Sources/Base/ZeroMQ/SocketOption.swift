import CZeroMQ

/// An option of a socket. Most options must be set before `bind` or `connect`.
public enum SocketOption: Sendable {
    /// How long unsent messages outlive `close`, in milliseconds; -1 means forever.
    case linger(milliseconds: Int32)
    /// The maximum number of outgoing messages in the queue of each connection. Do not use 0, which means "no limit" in libzmq.
    case sendHighWaterMark(Int32)
    /// The maximum number of incoming messages in the queue of each connection.
    case receiveHighWaterMark(Int32)
    /// The maximum size of a received frame, in bytes. The sender of a larger one is disconnected. -1 means no limit.
    case maximumMessageSize(Int64)
    /// Pings a silent connection, and breaks it if no answer comes in time.
    case heartbeat(intervalMilliseconds: Int32, timeoutMilliseconds: Int32)
    /// The pause before connecting again. It doubles up to the maximum.
    case reconnectInterval(milliseconds: Int32, maximumMilliseconds: Int32)
    /// How long one attempt to connect may take.
    case connectTimeout(milliseconds: Int32)
    /// How long the handshake of a new connection may take.
    case handshakeTimeout(milliseconds: Int32)
    case tcpKeepAlive(idleSeconds: Int32, intervalSeconds: Int32, count: Int32)
    /// Breaks a connection if the other side's kernel has acknowledged nothing for so long, not even keep-alives. Unlike `heartbeat`, this tolerates
    /// a message that takes longer to arrive: libzmq notices a message only when it is complete.
    case tcpTimeout(milliseconds: Int32)
    /// The maximum number of connections that wait in the kernel to be accepted.
    case backlog(Int32)
    /// The maximum time that `receive` waits, in milliseconds; -1 means forever.
    case receiveTimeout(milliseconds: Int32)
    /// Makes a ROUTER return `unroutable` for an unknown routing id, instead of silently dropping the message.
    case routerMandatory(Bool)
    /// Makes a ROUTER give a routing id to the latest connection that claims it, instead of ignoring that connection.
    case routerHandover(Bool)
    /// Queues messages only for complete connections, so that no old messages wait for a dead peer.
    case immediate(Bool)
    /// 1 to 255 bytes that do not begin with 0.
    case routingID([UInt8])
    /// The server's side of CURVE. The `ZAPAuthenticator` decides who may connect, by the socket's domain. A server needs both.
    case curveServer(CurveKeyPair, domain: String)
    /// The client's side of CURVE. The socket talks only to the owner of the server's key.
    case curveClient(CurveKeyPair, server: CurvePublicKey)
    /// Makes the next `bind` or `connect` accept IPv6 addresses. A listener at all IPv6 addresses accepts IPv4 connections as well.
    case version6(Bool)
}

extension Socket {
    public func set(_ options: SocketOption...) throws(ZeroMQError) {
        for option in options { try set(option) }
    }

    public func set(_ option: SocketOption) throws(ZeroMQError) {
        switch option {
        case .linger(let value): try set(ZMQ_LINGER, value)
        case .sendHighWaterMark(let value): try set(ZMQ_SNDHWM, value)
        case .receiveHighWaterMark(let value): try set(ZMQ_RCVHWM, value)
        case .maximumMessageSize(let value): try set(ZMQ_MAXMSGSIZE, value)
        case .heartbeat(let interval, let timeout):
            try set(ZMQ_HEARTBEAT_IVL, interval)
            try set(ZMQ_HEARTBEAT_TIMEOUT, timeout)
            try set(ZMQ_HEARTBEAT_TTL, interval &+ timeout)
        case .reconnectInterval(let value, let maximum):
            try set(ZMQ_RECONNECT_IVL, value)
            try set(ZMQ_RECONNECT_IVL_MAX, maximum)
        case .connectTimeout(let value): try set(ZMQ_CONNECT_TIMEOUT, value)
        case .handshakeTimeout(let value): try set(ZMQ_HANDSHAKE_IVL, value)
        case .tcpKeepAlive(let idle, let interval, let count):
            try set(ZMQ_TCP_KEEPALIVE, Int32(1))
            try set(ZMQ_TCP_KEEPALIVE_IDLE, idle)
            try set(ZMQ_TCP_KEEPALIVE_INTVL, interval)
            try set(ZMQ_TCP_KEEPALIVE_CNT, count)
        case .tcpTimeout(let value): try set(ZMQ_TCP_MAXRT, value)
        case .backlog(let value): try set(ZMQ_BACKLOG, value)
        case .receiveTimeout(let value): try set(ZMQ_RCVTIMEO, value)
        case .routerMandatory(let value): try set(ZMQ_ROUTER_MANDATORY, Int32(value ? 1 : 0))
        case .routerHandover(let value): try set(ZMQ_ROUTER_HANDOVER, Int32(value ? 1 : 0))
        case .immediate(let value): try set(ZMQ_IMMEDIATE, Int32(value ? 1 : 0))
        case .routingID(let bytes): try set(ZMQ_ROUTING_ID, bytes)
        case .curveServer(let keys, let domain):
            try set(ZMQ_CURVE_SERVER, Int32(1))
            try set(ZMQ_CURVE_SECRETKEY, keys.secretKey)
            try set(ZMQ_ZAP_DOMAIN, Array(domain.utf8))
        case .curveClient(let keys, let server):
            try set(ZMQ_CURVE_SERVERKEY, server.bytes)
            try set(ZMQ_CURVE_PUBLICKEY, keys.publicKey.bytes)
            try set(ZMQ_CURVE_SECRETKEY, keys.secretKey)
        case .version6(let value): try set(ZMQ_IPV6, Int32(value ? 1 : 0))
        }
    }

    private func set<Value: FixedWidthInteger>(_ option: Int32, _ value: Value) throws(ZeroMQError) {
        var value = value
        guard zmq_setsockopt(handle, option, &value, MemoryLayout<Value>.size) == 0 else {
            throw .last("set socket option \(option) to \(value)")
        }
    }

    /// The error does not contain the value, because it may be a secret.
    private func set(_ option: Int32, _ value: [UInt8]) throws(ZeroMQError) {
        guard zmq_setsockopt(handle, option, value, value.count) == 0 else {
            throw .last("set socket option \(option) to \(value.count) bytes")
        }
    }
}

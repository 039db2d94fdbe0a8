import ByteCoding
import ClientProtocol
import Raft
import Replica
import TupleSpace
import ZeroMQ

/// The requests of native clients: with whose rights they are done, which of them wait for an answer, and how they are answered. The replica thread
/// owns this.
final class ClientRequests {
    private struct Request {
        var connection: ClientConnection
        var id: UInt64
        var isCancellable: Bool
    }

    private var waiting: [RequestToken: Request] = [:]
    private var nextToken: UInt64 = 1
    private let credentials: ClientCredentials
    private let replies: ClientReplies
    var joining = JoinRequests()
    var rightsLog = RightsLog()
    var usedInvitations: UsedInvitations?
    /// The lines for `rightsLog` of commands that have no reply yet.
    private var rightsChanges: [RequestToken: String] = [:]
    /// Operators' requests for pieces of snapshots. The replica thread takes them from here.
    var pieceRequests: [(token: RequestToken, request: SnapshotPieceRequest)] = []
    /// Operators' requests for pieces of blobs. The replica thread takes them from here.
    var blobRequests: [(token: RequestToken, request: BlobPieceRequest)] = []
    /// The server's status, as `GET /v1/cluster` answers it.
    var statusJSON: () -> String = { "{}" }
    /// Whether this server waits for a restore, or for its end. Before it, clients must not be told that their tokens or tuples do not exist. During
    /// it, they must not use rights that were withdrawn after the backup.
    var awaitsRestore = false
    /// Whether this server refuses clients that are no operators and have no token, because the site has no admin yet.
    var refusesStrangers = false
    /// Whether this server began with restored data. It then serves clients without a token meanwhile, so that operators can inspect the tuples.
    var isRestored = false
    /// The server that has continued this cluster's history after a recovery. Reads here would be outdated, and writes would be lost.
    var successor: String?
    private(set) var count: UInt64 = 0
    private(set) var malformed: UInt64 = 0

    init(_ credentials: ClientCredentials, _ replies: ClientReplies) {
        self.credentials = credentials
        self.replies = replies
    }

    /// - Parameter frame: the frame with the request.
    func accept(
        _ request: ClientRequest, from connection: ClientConnection, in frame: Frame,
        _ replica: inout Replica,
        _ now: MonotonicTime
    ) {
        count += 1
        guard connection.requests.count < FrameLimits.requestsPerConnection else {
            return replies.answer(
                connection, request.id,
                .failed(
                    Failure(
                        .busy,
                        "\(FrameLimits.requestsPerConnection) requests wait on this connection, which is the limit"
                    )),
                at: replica.position)
        }
        if let successor, !connection.isOperator, [.command, .query, .subscribe].contains(request.kind) {
            let failure = Failure(
                .noLeader, "this server has outdated data: the cluster was recovered at server \(successor)")
            return replies.answer(connection, request.id, .failed(failure), at: replica.position)
        }
        if awaitsRestore, !connection.isOperator, needsData(request, from: connection) {
            return replies.answer(connection, request.id, .failed(.awaitsRestore), at: replica.position)
        }
        if refusesStrangers, connection.credential == .anonymous, !connection.isOperator,
            needsData(request, from: connection)
        {
            return replies.answer(connection, request.id, .failed(.awaitsAdmin), at: replica.position)
        }
        do throws(MalformedBytes) {
            switch request.kind {
            case .command:
                let command = try CommandRequest(request.payload)
                guard command.header.session.rawValue != 0 else {
                    throw MalformedBytes("session 0 is reserved for the cluster", at: 0)
                }
                var header = command.header
                let credential = credentials.credential(of: connection, for: .command, command.operation.first)
                header.caller = credential.text
                let token = token(connection, request.id, isCancellable: false, &replica)
                if let line = RightsLog.line(forEncoded: command.operation, by: credential) {
                    rightsChanges[token] = line
                }
                replica.command(token, header: header, operation: command.operation)
            case .query:
                let query = try QueryRequest(request.payload)
                replica.query(
                    token(connection, request.id, isCancellable: true, &replica), query: query.query,
                    consistency: query.consistency, timeout: query.timeout,
                    as: credentials.credential(of: connection, for: .query, query.query.first))
            case .subscribe:
                let subscribe = try SubscribeRequest(request.payload)
                replica.subscribe(
                    token(connection, request.id, isCancellable: true, &replica), space: subscribe.space,
                    template: subscribe.template, after: subscribe.position, as: connection.credential)
            case .cancel: cancel(try CancelRequest(request.payload).id, on: connection, &replica)
            case .keepAlive:
                replica.keepAlive(try KeepAliveRequest(request.payload).session)
                // A client that only waits must learn that this server is cut off. It would stay here until its session has ended elsewhere.
                replies.answer(
                    connection, request.id, replica.isCutOff ? .failed(.cutOff) : .done, at: replica.position)
            case .status:
                let json = statusJSON()
                replies.respond(connection, request.id, .status, replica.position) {
                    $0.write(raw: Array(json.utf8))
                }
            case .cluster, .snapshotPiece, .blobPiece: try operate(request, from: connection, in: frame, &replica, now)
            case .join:
                var reader = ByteReader(request.payload)
                let change = try MemberChange(from: &reader)
                try reader.requireEnd("member change")
                let outcome = join(change, in: frame, replica, now)
                replies.answer(connection, request.id, outcome, at: replica.position)
            case nil:
                replies.answer(
                    connection, request.id,
                    .failed(Failure(.unsupported, "a request of a kind that this server does not know")),
                    at: replica.position)
            }
        } catch {
            malformed += 1
            replies.answer(
                connection, request.id, .failed(Failure(.malformed, error.description)),
                at: replica.position)
        }
    }

    /// Without encryption, operators cannot be told from other clients without a token.
    private func needsData(_ request: ClientRequest, from connection: ClientConnection) -> Bool {
        [.command, .query, .subscribe].contains(request.kind)
            && (credentials.isEncrypted && !isRestored || connection.credential != .anonymous)
    }

    // MARK: - Requests of operators, and of servers that want to join

    private func operate(
        _ request: ClientRequest, from connection: ClientConnection, in frame: Frame,
        _ replica: inout Replica, _ now: MonotonicTime
    ) throws(MalformedBytes) {
        // A new member may repeat its request, with the invitation, after the cluster has added it.
        if request.kind == .cluster, try letIn(request, from: connection, in: frame, &replica, now) { return }
        if let refusal = credentials.reasonNotToOperate(frame, replica.configuration.members) {
            return replies.answer(connection, request.id, .failed(refusal), at: replica.position)
        }
        if request.kind == .snapshotPiece {
            let piece = try SnapshotPieceRequest(request.payload)
            return pieceRequests.append(
                (token(connection, request.id, isCancellable: false, &replica), piece))
        }
        if request.kind == .blobPiece {
            let piece = try BlobPieceRequest(request.payload)
            return blobRequests.append((token(connection, request.id, isCancellable: false, &replica), piece))
        }
        var reader = ByteReader(request.payload)
        let wanted = try ClusterRequest(from: &reader)
        try reader.requireEnd("cluster request")
        // A failure makes the client try another server. An outcome would not.
        if replica.isCutOff {
            return replies.answer(connection, request.id, .failed(.noLeaderToAsk), at: replica.position)
        }
        do throws(Failure) {
            if let learner = withdrawing(by: wanted, in: frame, replica.configuration) {
                try usedInvitations?.noteWithdrawal(of: learner)
            }
            replica.clusterRequest(token(connection, request.id, isCancellable: false, &replica), wanted)
        } catch {
            replies.answer(connection, request.id, .failed(error), at: replica.position)
        }
    }

    /// The learner that asks for its own removal, as `starling setup` does if the cluster cannot reach a new server. Nil for any other request.
    private func withdrawing(by request: ClusterRequest, in frame: Frame, _ configuration: Configuration) -> Member? {
        guard let key = key(of: frame) else { return nil }
        return configuration.members.first {
            $0.publicKey == key && $0.role == .learner && request == .change([.remove($0.id)])
        }
    }

    /// The public key that the frame's connection has proved; nil without encryption.
    private func key(of frame: Frame) -> [UInt8]? {
        frame.property(.userID).flatMap { CurvePublicKey(z85: $0)?.bytes }
    }

    /// Adds a server whose request ends with an invitation.
    /// - Returns: whether there is an invitation, valid or not. If so, the request has its answer, or will get it.
    private func letIn(
        _ request: ClientRequest, from connection: ClientConnection, in frame: Frame, _ replica: inout Replica,
        _ now: MonotonicTime
    ) throws(MalformedBytes) -> Bool {
        var reader = ByteReader(request.payload)
        guard case .change(let changes) = try ClusterRequest(from: &reader), changes.count == 1,
            case .add(let wanted) = changes[0], reader.remaining > 0
        else { return false }
        let proof = Array(try reader.readRaw(reader.remaining, "invitation"))
        do throws(Failure) {
            if let refusal = credentials.reasonNotToLetIn(wanted.name, showing: proof) { throw refusal }
            let member = joiner(wanted, in: frame)
            try joining.heard(member, among: replica.configuration.members, at: now)
            if credentials.isEncrypted { try usedInvitations?.use(proof, by: member) }
            replica.clusterRequest(
                token(connection, request.id, isCancellable: false, &replica), .change([.add(member)]))
        } catch {
            replies.answer(connection, request.id, .failed(error), at: replica.position)
        }
        return true
    }

    private func join(
        _ change: MemberChange, in frame: Frame, _ replica: Replica, _ now: MonotonicTime
    ) -> Reply {
        guard case .add(let member) = change else {
            return .failed(
                Failure(.malformed, "a request to join must describe the new member"))
        }
        do throws(Failure) {
            try joining.heard(joiner(member, in: frame), among: replica.configuration.members, at: now)
            return .done
        } catch {
            return .failed(error)
        }
    }

    /// The member that a server becomes when it is added.
    private func joiner(_ wanted: Member, in frame: Frame) -> Member {
        var member = wanted
        // A server can prove only its own key, so take the key of the connection.
        if credentials.isEncrypted { member.publicKey = key(of: frame) ?? [] }
        member.role = .learner
        member.nextPublicKey = nil
        member.promoteWhenCaughtUp = true
        return member
    }

    private func cancel(_ id: UInt64, on connection: ClientConnection, _ replica: inout Replica) {
        guard let token = connection.requests[.init(id)], waiting[token]?.isCancellable == true else { return }
        let isSubscription = replica.isSubscription(token)
        replica.forget(token)
        finish(token)
        if isSubscription {
            replies.respond(connection, id, .end, replica.position) { _ in }
        } else {
            replies.answer(connection, id, .noMatch, at: replica.position)
        }
    }

    /// A request with the id of an earlier one replaces it.
    private func token(
        _ connection: ClientConnection, _ id: UInt64, isCancellable: Bool, _ replica: inout Replica
    ) -> RequestToken {
        let token = RequestToken(nextToken)
        nextToken += 1
        if let earlier = connection.requests.updateValue(token, forKey: .init(id)) {
            replica.forget(earlier)
            waiting[earlier] = nil
        }
        waiting[token] = Request(connection: connection, id: id, isCancellable: isCancellable)
        return token
    }

    @discardableResult
    private func finish(_ token: RequestToken) -> Request? {
        guard let request = waiting.removeValue(forKey: token) else { return nil }
        request.connection.requests[.init(request.id)] = nil
        return request
    }

    // MARK: - Answering

    /// Sends an encoded `Reply` to the client that sent the request. Does nothing if the request came elsewhere, or if the client has gone.
    func reply(_ token: RequestToken, _ reply: UnsafeRawBufferPointer, at position: Position) {
        if !rightsChanges.isEmpty, let line = rightsChanges.removeValue(forKey: token) {
            var reader = ByteReader(reply)
            if case .done? = try? Reply(from: &reader) { rightsLog.write(line) }
        }
        guard let request = finish(token) else { return }
        replies.respond(request.connection, request.id, .reply, position) { $0.write(raw: reply) }
    }

    /// Sends the outcome of a request to the cluster, if the request came here.
    func conclude(_ token: RequestToken, _ outcome: ClusterOutcome, at position: Position) {
        guard let request = finish(token) else { return }
        replies.respond(request.connection, request.id, .outcome, position) {
            outcome.encode(into: &$0)
        }
    }

    func deliver(_ piece: SnapshotPiece, to token: RequestToken, at position: Position) {
        guard let request = finish(token) else { return }
        replies.respond(request.connection, request.id, .snapshotPiece, position) {
            piece.encode(into: &$0)
        }
    }

    func deliver(_ result: Result<BlobPiece, Failure>, to token: RequestToken, at position: Position) {
        switch result {
        case .failure(let failure): refuse(token, failure, at: position)
        case .success(let piece):
            guard let request = finish(token) else { return }
            replies.respond(request.connection, request.id, .blobPiece, position) { piece.encode(into: &$0) }
        }
    }

    func refuse(_ token: RequestToken, _ failure: Failure, at position: Position) {
        guard let request = finish(token) else { return }
        replies.answer(request.connection, request.id, .failed(failure), at: position)
    }

    func deliver(_ delivery: ReplicaEffects.EventDelivery) {
        guard let request = waiting[delivery.token] else { return }
        replies.respond(request.connection, request.id, .events, delivery.position) { $0.write(raw: delivery.events) }
    }

    func end(_ token: RequestToken, _ failure: Failure, at position: Position) {
        guard let request = finish(token) else { return }
        replies.respond(request.connection, request.id, .end, position) { failure.encode(into: &$0) }
    }

    func forget(of connection: ClientConnection, _ replica: inout Replica) {
        let tokens = connection.requests.values.sorted(by: >)
        guard !tokens.isEmpty else { return }
        // Begin with the newest, which the replica finds soonest among many requests of a kind.
        for token in tokens {
            replica.forget(token)
            waiting[token] = nil
            // The command goes on, so hanging up must not keep it out of the log.
            if let line = rightsChanges.removeValue(forKey: token) { rightsLog.write("\(line), or tried to") }
        }
        connection.requests.removeAll()
    }
}

extension Failure {
    fileprivate static let awaitsRestore = Failure(
        .noLeader,
        "this server waits until a backup is restored and the site is open, or somebody creates the first account")
    /// Its code makes clients try the other servers, which may not be upgraded yet.
    fileprivate static let awaitsAdmin = Failure(
        .noLeader,
        "until its first account exists, this cluster serves only operators and their tokens: send a token of `starling admin token create --user NAME`, or start the servers with --anyone-can-write"
    )
}

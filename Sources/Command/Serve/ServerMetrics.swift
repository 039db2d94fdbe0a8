import Blobs
import Cluster
import ClusterStatus
import HTTPServer
import ObjectStorage
import Raft
import Replica

/// One server's status as Prometheus metrics. They have the names of etcd's metrics if there is an equivalent.
enum ServerMetrics {
    static func families(_ status: ServerStatus) -> [MetricFamily] {
        consensus(status) + overload(status) + members(status) + certificate(status) + log(status) + peers(status)
            + state(status) + clients(status) + blobs(status) + [problems(status.cluster)]
    }

    private static func problems(_ status: ClusterStatus) -> MetricFamily {
        let problems = status.siteProblems
        return MetricFamily(
            name: "starling_problems", help: "Problems of the site and its servers, by kind, as this server sees them.",
            kind: .gauge,
            series: SiteProblem.Kind.allCases.filter(\.isFault).map { kind in
                .init(
                    labels: [.init("kind", kind.rawValue)], value: .number(Double(problems.count { $0.kind == kind })))
            })
    }

    private static func consensus(_ status: ServerStatus) -> [MetricFamily] {
        [
            .gauge("starling_server_has_leader", "1 if this server knows of a leader.", status.leader == nil ? 0 : 1),
            .gauge("starling_server_is_leader", "1 if this server leads.", status.isLeader ? 1 : 0),
            .gauge(
                "starling_foreign_servers", "Listed servers that belong to another cluster.",
                Double(status.cluster.foreignServers.count)),
            .counter(
                "starling_server_leader_changes_seen_total", "Leader changes that this server has seen.",
                Double(status.leaderChanges)),
            .gauge("starling_raft_term", "The term this server is in.", number(status.term.rawValue)),
            .counter(
                "starling_proposals_committed_total", "Log entries known to be committed.",
                number(status.commit.rawValue)),
            .counter("starling_proposals_applied_total", "Log entries applied.", number(status.applied.rawValue)),
            .gauge("starling_proposals_pending", "Commands waiting to be applied.", Double(status.pendingCommands)),
            .counter(
                "starling_proposals_failed_total", "Commands answered without having been applied.",
                number(status.proposalsFailed)),
            histogram(
                "starling_commit_duration_seconds", "From a proposal to its commit, measured while leading.",
                status.commitLatency),
            histogram(
                "starling_apply_duration_seconds", "A pass of the replica thread that applied entries.",
                status.applyLatency),
            .gauge(
                "starling_may_vote", "0 while this server repairs a damaged log and must not vote.",
                status.mayVote ? 1 : 0),
            .gauge(
                "starling_has_state",
                "0 while this server waits for a peer's snapshot, because its own state is damaged.",
                status.lacksState ? 0 : 1),
        ]
    }

    private static func overload(_ status: ServerStatus) -> [MetricFamily] {
        // A follower that the leader does not hear has the same remedy as one with a slow link.
        let present = status.overload?.label ?? status.commitProblem.map { _ in "leader" }
        return [
            MetricFamily(
                name: "starling_server_overloaded", help: "1 while this server cannot commit in time, by cause.",
                kind: .gauge,
                series: OverloadCause.labels.map {
                    .init(labels: [.init("cause", $0)], value: .number($0 == present ? 1 : 0))
                }),
            .gauge(
                "starling_commit_delay_seconds", "How long the oldest command or entry has waited to be applied here.",
                Double(status.commitDelayNanoseconds) / 1e9),
            .counter(
                "starling_proposals_refused_total", "Commands refused because they could not be committed in time.",
                number(status.proposalsRefused)),
        ]
    }

    private static func members(_ status: ServerStatus) -> [MetricFamily] {
        [
            .gauge("starling_server_is_learner", "1 if this server is a learner.", status.isLearner ? 1 : 0),
            .gauge(
                "starling_server_members", "Members of the configuration in force here.",
                Double(status.cluster.members.count)),
            .gauge(
                "starling_server_feature_level", "The feature level that all members are known to support.",
                Double(status.featureLevel)),
            .gauge(
                "starling_server_election_timeout_seconds", "The minimum election timeout in use.",
                Double(status.electionTimeoutMilliseconds) / 1_000),
            .counter(
                "starling_server_leader_transfers_total", "Transfers of leadership that this server began.",
                number(status.transfers)),
            .counter(
                "starling_server_leader_transfers_failed_total", "Transfers of leadership that failed.",
                number(status.transfersFailed)),
            .counter(
                "starling_peer_refused_messages_total", "Messages from members that were refused as invalid.",
                number(status.refusedMessages)),
            MetricFamily(
                name: "starling_peer_dropped_frames_total", help: "Frames dropped by the peer listener, by reason.",
                kind: .counter,
                series: status.droppedFrames.map { reason, count in
                    .init(labels: [.init("reason", "\(reason)")], value: .number(Double(count)))
                }),
        ]
    }

    /// The expiry of the certificate that this server shows to its peers, if it has one.
    private static func certificate(_ status: ServerStatus) -> [MetricFamily] {
        guard let expires = status.certificateExpires else { return [] }
        return [
            .gauge(
                "starling_peer_certificate_expires_timestamp_seconds",
                "When the certificate that this server shows the others expires, in seconds since 1970.",
                number(expires))
        ]
    }

    private static func log(_ status: ServerStatus) -> [MetricFamily] {
        [
            histogram(
                "starling_log_fsync_duration_seconds", "From handing bytes to the log until they are durable.",
                status.sync),
            .gauge("starling_log_first_index", "The oldest entry in the log.", number(status.first.rawValue)),
            .gauge("starling_log_last_index", "The newest entry in the log.", number(status.last.rawValue)),
            .gauge(
                "starling_log_durable_index",
                "The newest entry that is durable "
                    + "here.", number(status.durable.rawValue)),
            .gauge(
                "starling_disk_full",
                "1 while the disk is full and writes are "
                    + "refused.", status.isDiskFull ? 1 : 0),
            .gauge(
                "starling_snapshot_index", "The log index of the newest snapshot.", number(status.snapshot.rawValue)),
            histogram("starling_snapshot_save_duration_seconds", "Time to write one snapshot.", status.snapshotSave),
            .counter(
                "starling_snapshot_sent_bytes_total", "Bytes of snapshots sent to members that were far behind.",
                number(status.snapshotBytesSent)),
            .counter(
                "starling_snapshot_failures_total", "Snapshots that could not be written.",
                number(status.snapshotFailures)),
        ]
    }

    private static func peers(_ status: ServerStatus) -> [MetricFamily] {
        let others = status.cluster.members.filter { $0.id != status.node }
        func family(_ name: String, _ help: String, _ value: (MemberStatus) -> Double?) -> MetricFamily {
            MetricFamily(
                name: name, help: help, kind: .gauge,
                series: others.compactMap { peer in
                    value(peer).map { .init(labels: [.init("peer", peer.name)], value: .number($0)) }
                })
        }
        return [
            family("starling_peer_round_trip_seconds", "Smoothed round-trip time to a peer.") {
                $0.roundTripMilliseconds.map { $0 / 1_000 }
            },
            family(
                "starling_peer_match_index",
                "The highest log index known to match the leader's, by peer; on the leader only."
            ) {
                $0.matchIndex.map { number($0.rawValue) }
            },
            family("starling_peer_silent_seconds", "Time since a peer's last message.") {
                $0.silentMilliseconds.map { Double($0) / 1_000 }
            },
            MetricFamily(
                name: "starling_clock_ahead_seconds",
                help: "How far each server's clock is ahead of the cluster's time; negative: behind it.", kind: .gauge,
                series: status.cluster.members.compactMap { member in
                    member.clock.map {
                        .init(
                            labels: [.init("server", member.name)], value: .number(Double($0.aheadMilliseconds) / 1_000)
                        )
                    }
                }),
        ]
    }

    private static func state(_ status: ServerStatus) -> [MetricFamily] {
        [
            .gauge(
                "starling_site_closed",
                "1 if the site is closed before, during or after a restore, or by an unfinished upgrade.",
                status.cluster.conditions.contains(where: \.closesSite) ? 1 : 0),
            .gauge(
                "starling_memory_full", "1 if the memory for tuples is so full that writes may be refused.",
                status.cluster.conditions.contains(.memoryFull) ? 1 : 0),
            .gauge(
                "starling_posts_full", "1 if the room for posts is so full that posts may be refused.",
                status.cluster.conditions.contains(.postsFull) ? 1 : 0),
            .gauge("starling_tuples", "Tuples in all spaces.", Double(status.cluster.tuples)),
            .gauge(
                "starling_memory_bytes", "Estimated memory of all tuples and of what is kept with them.",
                Double(status.memoryUse)),
            .gauge(
                "starling_memory_limit_bytes",
                "The memory limit for tuples, set by the smallest server; 0 until it is known.",
                number(status.memoryLimit)),
            .gauge(
                "starling_post_bytes", "Estimated size of the posts and other tuples that may move to disk.",
                Double(status.diskUse)),
            .gauge(
                "starling_post_limit_bytes",
                "The limit for posts, set by the smallest disk; 0 while they count against the memory.",
                number(status.diskLimit)),
            .gauge(
                "starling_post_memory_bytes", "Estimated size of the posts that this server has in memory.",
                Double(status.movableBytes)),
            .gauge(
                "starling_file_tuples", "Tuples that this server has only in its tuple file.",
                Double(status.tuplesInFile)),
            .counter(
                "starling_long_entries_total",
                "Log entries that another thread applied, because they might take long.", number(status.longEntries)),
            .gauge("starling_waiters", "Takes that wait for a tuple.", Double(status.cluster.waiters)),
            .gauge("starling_watches", "Reads that wait for a tuple at this server.", Double(status.watches)),
            .gauge("starling_subscriptions", "Subscribers at this server.", Double(status.subscriptions)),
            .gauge("starling_sessions", "Open sessions.", Double(status.cluster.sessions)),
            .gauge("starling_held_tuples", "Tuples taken and not yet acknowledged.", Double(status.held)),
        ]
    }

    private static func blobs(_ status: ServerStatus) -> [MetricFamily] {
        [
            .gauge("starling_blobs", "Files of pictures on this server's disk.", Double(status.blobs.stored)),
            .gauge("starling_blob_bytes", "Bytes of picture files on this server's disk.", number(status.blobBytes)),
            .gauge(
                "starling_blob_room_bytes", "Free bytes for pictures on the fullest server.",
                number(status.blobs.rooms.values.min() ?? 0)),
            .gauge(
                "starling_blobs_missing", "Picture files that this server still has to fetch.",
                Double(status.blobs.missing)),
            .gauge(
                "starling_blobs_scarce", "Picture files with too few copies: the most that any one member still lacks.",
                number(status.cluster.scarcePictures)),
            .gauge("starling_blobs_lost", "Picture files that no server has.", number(status.cluster.lostPictures)),
            .counter(
                "starling_blobs_fetched_total", "Files that came from other servers.", number(status.blobs.fetched)),
        ]
    }

    static func objectStore(_ condition: ObjectStorage.Condition) -> [MetricFamily] {
        [
            .gauge(
                "starling_object_store_up", "0 while this server cannot use the object store for pictures.",
                condition.problem == nil ? 1 : 0),
            .gauge(
                "starling_object_store_other_clusters",
                "Other clusters that use the same folder of the object store. While there are any, unused pictures are not deleted.",
                Double(condition.otherMarks.count)),
        ]
    }

    private static func clients(_ status: ServerStatus) -> [MetricFamily] {
        [
            .gauge("starling_client_connections", "Native clients connected.", Double(status.clientConnections)),
            .counter("starling_client_requests_total", "Requests of native clients.", number(status.clientRequests)),
            .counter(
                "starling_client_malformed_frames_total", "Frames of clients and peers that could not be read.",
                number(status.malformedFrames)),
            .counter(
                "starling_client_dropped_replies_total", "Replies dropped because a client did not read them.",
                number(status.droppedReplies)),
            MetricFamily(
                name: "starling_server_info", help: "Which server this is.", kind: .gauge,
                series: [
                    .init(
                        labels: [
                            .init("server", status.cluster.server), .init("cluster", status.cluster.id.description),
                            .init("version", status.version),
                        ], value: .number(1))
                ]),
        ]
    }

    private static func number(_ value: UInt64) -> Double { Double(value) }

    private static func histogram(_ name: String, _ help: String, _ histogram: Histogram) -> MetricFamily {
        MetricFamily(
            name: name, help: help, kind: .histogram,
            series: [
                .init(
                    value: .histogram(
                        .init(
                            bounds: Histogram.bounds.map { Double($0) / 1e9 }, counts: histogram.counts,
                            sum: Double(histogram.sumNanoseconds) / 1e9)))
            ])
    }
}

# promtool test rules: what makes each alert fire, and what does not.
rule_files: [starling-alerts.yml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - {series: 'up{job="starling", instance="a"}', values: '1x40'}
      - {series: 'up{job="starling", instance="b"}', values: '0x40'}
      - {series: 'starling_server_has_leader{job="starling", instance="a"}', values: '1x10 0x30'}
      - {series: 'starling_server_has_leader{job="starling", instance="b"}', values: '1x10 0x30'}
      - {series: 'starling_disk_full{job="starling", instance="a"}', values: '0x4 1x36'}
      - {series: 'starling_memory_bytes{job="starling", instance="a"}', values: '700x4 900x36'}
      - {series: 'starling_memory_limit_bytes{job="starling", instance="a"}', values: '1000x40'}
      - {series: 'starling_memory_bytes{job="starling", instance="b"}', values: '900x40'}
      - {series: 'starling_memory_limit_bytes{job="starling", instance="b"}', values: '0x40'}
      - {series: 'starling_post_bytes{job="starling", instance="a"}', values: '700x4 900x36'}
      - {series: 'starling_post_limit_bytes{job="starling", instance="a"}', values: '1000x40'}
      - {series: 'starling_has_state{job="starling", instance="a"}', values: '1x4 0x36'}
      - {series: 'starling_may_vote{job="starling", instance="a"}', values: '1x4 0x36'}
      - {series: 'starling_clock_ahead_seconds{job="starling", instance="a", server="a"}', values: '0x40'}
      - {series: 'starling_clock_ahead_seconds{job="starling", instance="a", server="c"}', values: '-3600x40'}
      - {series: 'starling_server_leader_changes_seen_total{job="starling", instance="a"}', values: '0+1x40'}
      - {series: 'starling_snapshot_failures_total{job="starling", instance="a"}', values: '0x4 1x36'}
      - {series: 'starling_server_info{job="starling", instance="a", version="1"}', values: '1x40'}
      - {series: 'starling_server_info{job="starling", instance="b", version="2"}', values: '1x40'}
      - {series: 'starling_peer_dropped_frames_total{job="starling", instance="a", reason="wrongKey"}', values: '0+50x40'}
      - {series: 'starling_peer_dropped_frames_total{job="starling", instance="a", reason="malformed"}', values: '0+50x40'}
      - {series: 'starling_log_fsync_duration_seconds_bucket{job="starling", instance="a", le="0.05"}', values: '0x40'}
      - {series: 'starling_log_fsync_duration_seconds_bucket{job="starling", instance="a", le="0.5"}', values: '0+100x80'}
      - {series: 'starling_log_fsync_duration_seconds_bucket{job="starling", instance="a", le="+Inf"}', values: '0+100x80'}
      - {series: 'starling_log_last_index{job="starling", instance="a"}', values: '50000x80'}
      - {series: 'starling_proposals_applied_total{job="starling", instance="a"}', values: '50000x80'}
      - {series: 'starling_proposals_applied_total{job="starling", instance="b"}', values: '30000x80'}
    alert_rule_test:
      - eval_time: 30s
        alertname: StarlingServerDown
        exp_alerts: []
      - eval_time: 2m
        alertname: StarlingServerDown
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: b}
            exp_annotations: {summary: "Starling server at b does not answer", description: "The cluster goes on while a majority of its voters is alive. docs/administration/members.md"}
      - eval_time: 2m
        alertname: StarlingNoLeader
        exp_alerts: []
      - eval_time: 4m
        alertname: StarlingNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: starling}
            exp_annotations: {summary: "No server knows of a leader: nothing can be written", description: "Is a majority of the voters alive, and do they reach one another?"}
      - eval_time: 45s
        alertname: StarlingDiskFull
        exp_alerts: []
      - eval_time: 2m
        alertname: StarlingDiskFull
        exp_alerts:
          - exp_labels: {severity: critical, job: starling, instance: a}
            exp_annotations: {summary: "a takes no writes: its disk is full", description: "It goes on by itself when there is room. docs/administration/troubleshooting.md"}
      - eval_time: 8m
        alertname: StarlingMemoryNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "The tuplespace takes more than 80 % of the memory that it may", description: "When it has all, writes are refused. docs/administration/troubleshooting.md"}
      - eval_time: 8m
        alertname: StarlingRoomForPostsNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "Posts take more than 80 % of their share of the disk", description: "When they have all, posts are refused. docs/administration/troubleshooting.md"}
      - eval_time: 8m
        alertname: StarlingWrongClock
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, server: c}
            exp_annotations: {summary: "The clock of server c is wrong by 1h 0m 0s", description: "The cluster follows the other clocks. docs/administration/troubleshooting.md"}
      - eval_time: 8m
        alertname: StarlingHasNoState
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "a has a damaged state, and waits for a peer's snapshot", description: "It votes, but serves nothing. docs/administration/troubleshooting.md"}
      - eval_time: 8m
        alertname: StarlingMayNotVote
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "a repairs a damaged log and does not vote", description: "The cluster bears one failure less meanwhile. The server's log says what was damaged."}
      - eval_time: 4m
        alertname: StarlingSnapshotsFail
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "a could not write a snapshot", description: "Its log grows until one succeeds."}
      - eval_time: 9m
        alertname: StarlingStrangers
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a, reason: wrongKey}
            exp_annotations: {summary: "a drops messages at its peers' port: wrongKey", description: "A removed or foreign server goes on talking to it, or somebody tries."}
      - eval_time: 18m
        alertname: StarlingFarBehind
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: b}
            exp_annotations: {summary: "b trails by 20000 entries", description: "It should have caught up by now."}
      - eval_time: 5m
        alertname: StarlingVersionsDiffer
        exp_alerts: []
      - eval_time: 2m
        alertname: StarlingServerWithoutLeader
        exp_alerts: []
      - eval_time: 4m
        alertname: StarlingServerWithoutLeader
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "a knows of no leader", description: "It may be cut off from the others."}
          - exp_labels: {severity: warning, job: starling, instance: b}
            exp_annotations: {summary: "b knows of no leader", description: "It may be cut off from the others."}
      - eval_time: 9m
        alertname: StarlingSlowDisk
        exp_alerts: []
      - eval_time: 18m
        alertname: StarlingSlowDisk
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "Syncing the log takes 0.49 s at a (99 of 100)", description: "Every write waits for a majority of disks."}
  - interval: 1m
    input_series:
      - {series: 'starling_server_leader_changes_seen_total{job="starling", instance="a"}', values: '0x20 1x1 2x1 3x1 4x1 5x1 6x30'}
    alert_rule_test:
      - eval_time: 20m
        alertname: StarlingManyLeaderChanges
        exp_alerts: []
      - eval_time: 33m
        alertname: StarlingManyLeaderChanges
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "a has seen 6 leaders come within 15 minutes", description: "Paused machines, a slow disk, or a network that loses much."}
  - interval: 1m
    input_series:
      - {series: 'starling_object_store_up{job="starling", instance="a"}', values: '1x9 0x20'}
      - {series: 'starling_object_store_other_clusters{job="starling", instance="a"}', values: '0x9 1x20'}
      - {series: 'starling_object_store_other_clusters{job="starling", instance="b"}', values: '0x30'}
    alert_rule_test:
      - eval_time: 12m
        alertname: StarlingObjectStoreDown
        exp_alerts: []
      - eval_time: 16m
        alertname: StarlingObjectStoreDown
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "a cannot use the object store: nobody can add pictures", description: "The server's log and the page /cluster say what to correct."}
      - eval_time: 8m
        alertname: StarlingBucketShared
        exp_alerts: []
      - eval_time: 11m
        alertname: StarlingBucketShared
        exp_alerts:
          - exp_labels: {severity: warning, job: starling}
            exp_annotations: {summary: "Another cluster uses the same bucket or folder for pictures", description: "Unused pictures stay there meanwhile. docs/administration/backup.md"}
  - interval: 15s
    input_series:
      - {series: 'starling_server_overloaded{job="starling", instance="a", cause="followers"}', values: '0x4 1x60'}
      - {series: 'starling_server_overloaded{job="starling", instance="a", cause="disk"}', values: '0x4 1 0x60'}
      - {series: 'starling_proposals_failed_total{job="starling", instance="a"}', values: '0+10x64'}
      - {series: 'starling_proposals_failed_total{job="starling", instance="b"}', values: '0x4 500x60'}
    alert_rule_test:
      - eval_time: 2m
        alertname: StarlingCannotCommit
        exp_alerts: []
      - eval_time: 2m30s
        alertname: StarlingCannotCommit
        exp_alerts:
          - exp_labels: {severity: critical, job: starling, instance: a, cause: followers}
            exp_annotations: {summary: "a cannot commit in time and refuses writes; cause: followers", description: "Its log and /writez explain the cause. docs/administration/troubleshooting.md"}
      - eval_time: 14m
        alertname: StarlingWritesFail
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "a keeps refusing writes or leaving them unconfirmed", description: "Links or disks may be too slow for bursts of writes. docs/administration/troubleshooting.md"}
  - interval: 1m
    input_series:
      - {series: 'starling_last_backup_timestamp_seconds{job="starling", instance="a"}', values: '60x10 0x80'}
      - {series: 'starling_last_backup_timestamp_seconds{job="starling-new", instance="b"}', values: '0x90'}
    alert_rule_test:
      - eval_time: 60m
        alertname: StarlingBackupGone
        exp_alerts: []
      - eval_time: 80m
        alertname: StarlingBackupGone
        exp_alerts:
          - exp_labels: {severity: warning, job: starling}
            exp_annotations: {summary: "The last backup is gone, and no new one has been made", description: "The page /admin/backups says why. docs/administration/backup.md"}
  - interval: 1m
    input_series:
      - {series: 'starling_queue_jobs{job="starling", instance="a", queue="mail", state="waiting"}', values: '3x20'}
      - {series: 'starling_queue_jobs{job="starling", instance="a", queue="mail", state="running"}', values: '1x4 0x15'}
      - {series: 'starling_queue_paused{job="starling", instance="a", queue="mail"}', values: '0x20'}
      - {series: 'starling_queue_jobs{job="starling", instance="a", queue="photos", state="waiting"}', values: '3x20'}
      - {series: 'starling_queue_jobs{job="starling", instance="a", queue="photos", state="running"}', values: '0x20'}
      - {series: 'starling_queue_paused{job="starling", instance="a", queue="photos"}', values: '1x20'}
    alert_rule_test:
      - eval_time: 12m
        alertname: StarlingQueueWithoutWorker
        exp_alerts: []
      - eval_time: 16m
        alertname: StarlingQueueWithoutWorker
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, queue: mail}
            exp_annotations: {summary: "Jobs wait in the queue mail, and nobody works on them", description: "Start a worker, or pause or clear the queue. docs/programming/queues.md"}
  - interval: 1m
    input_series:
      - {series: 'starling_queue_oldest_job_seconds{job="starling", instance="a", queue="mail", state="waiting"}', values: '0+60x70'}
      - {series: 'starling_queue_oldest_job_seconds{job="starling", instance="a", queue="mail", state="running"}', values: '0+60x70'}
      - {series: 'starling_queue_paused{job="starling", instance="a", queue="mail"}', values: '0x70'}
      - {series: 'starling_queue_oldest_job_seconds{job="starling", instance="a", queue="photos", state="waiting"}', values: '0+60x70'}
      - {series: 'starling_queue_paused{job="starling", instance="a", queue="photos"}', values: '1x70'}
      - {series: 'starling_queue_ended_jobs_per_second{job="starling", instance="a", queue="mail", state="failed"}', values: '0x9 0.01x4 0x55'}
    alert_rule_test:
      - {eval_time: 30m, alertname: StarlingQueueIsLate, exp_alerts: []}
      - eval_time: 40m
        alertname: StarlingQueueIsLate
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, queue: mail}
            exp_annotations: {summary: "The oldest job of the queue mail has waited for over half an hour", description: "A job may hang, or there are too few workers: starling queue show. docs/programming/queues.md"}
      - {eval_time: 60m, alertname: StarlingJobHangs, exp_alerts: []}
      - eval_time: 68m
        alertname: StarlingJobHangs
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, queue: mail}
            exp_annotations: {summary: "A job of the queue mail has run for over an hour", description: "End it with starling queue cancel, and give such jobs a limit. docs/programming/queues.md"}
      - eval_time: 12m
        alertname: StarlingJobsFail
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, queue: mail}
            exp_annotations: {summary: "Jobs of the queue mail have failed for good", description: "The page /admin/queues shows their errors, and retries them. docs/programming/queues.md"}
      - {eval_time: 20m, alertname: StarlingJobsFail, exp_alerts: []}
  - interval: 1m
    input_series:
      - {series: 'starling_queues{job="starling", instance="a"}', values: '201x20'}
    alert_rule_test:
      - eval_time: 12m
        alertname: StarlingQueuesWithoutMetrics
        exp_alerts:
          - exp_labels: {severity: warning, job: starling}
            exp_annotations: {summary: "There are 201 queues, and only the first 200 by name have metrics and alerts", description: "Clear the queues that nobody needs: starling queue list. docs/programming/queues.md"}
  - interval: 1m
    input_series:
      - {series: 'starling_blobs_scarce{job="starling", instance="a"}', values: '1 0 32x20'}
      - {series: 'starling_blobs_scarce{job="starling", instance="b"}', values: '1 0 30x20'}
      - {series: 'starling_blobs_lost{job="starling", instance="a"}', values: '0x4 3x18'}
      - {series: 'starling_foreign_servers{job="starling", instance="a"}', values: '0x14 2x8'}
    alert_rule_test:
      - eval_time: 11m
        alertname: StarlingFilesHaveTooFewCopies
        exp_alerts: []
      - eval_time: 13m
        alertname: StarlingFilesHaveTooFewCopies
        exp_alerts:
          - exp_labels: {severity: warning, job: starling}
            exp_annotations: {summary: "32 picture files have too few copies", description: "Replace no disk until they are copied. docs/administration/troubleshooting.md"}
      - eval_time: 8m
        alertname: StarlingFilesLost
        exp_alerts:
          - exp_labels: {severity: critical, job: starling}
            exp_annotations: {summary: "3 picture files have no copy on any server", description: "A backup may still have them. docs/administration/troubleshooting.md"}
      - eval_time: 16m
        alertname: StarlingTwoSites
        exp_alerts:
          - exp_labels: {severity: critical, job: starling}
            exp_annotations: {summary: "The listed servers belong to different clusters, and serve different sites", description: "Stop the servers of the unwanted cluster, and empty their data directories. docs/administration/compose-and-kubernetes.md"}
  - interval: 1m
    input_series:
      - {series: 'starling_site_closed{job="starling", instance="a"}', values: '0x3 1x5'}
      - {series: 'starling_memory_full{job="starling", instance="a"}', values: '0x3 1x5'}
      - {series: 'starling_posts_full{job="starling", instance="a"}', values: '0x3 1x5'}
    alert_rule_test:
      - eval_time: 3m
        alertname: StarlingSiteClosed
        exp_alerts: []
      - eval_time: 7m
        alertname: StarlingSiteClosed
        exp_alerts:
          - exp_labels: {severity: critical, job: starling}
            exp_annotations: {summary: "The site is closed because of a restore or an unfinished upgrade", description: "starling cluster status says what to do. docs/administration/troubleshooting.md"}
      - eval_time: 3m
        alertname: StarlingMemoryFull
        exp_alerts: []
      - eval_time: 7m
        alertname: StarlingMemoryFull
        exp_alerts:
          - exp_labels: {severity: critical, job: starling}
            exp_annotations: {summary: "The memory for tuples is full", description: "Writes may be refused. docs/administration/troubleshooting.md"}
      - eval_time: 3m
        alertname: StarlingRoomForPostsFull
        exp_alerts: []
      - eval_time: 7m
        alertname: StarlingRoomForPostsFull
        exp_alerts:
          - exp_labels: {severity: critical, job: starling}
            exp_annotations: {summary: "The room for posts is full", description: "Posts may be refused. docs/administration/troubleshooting.md"}
  - interval: 1m
    input_series:
      - {series: 'starling_problems{job="starling", instance="a", kind="server-down"}', values: '0x1 1x8 0x3'}
      - {series: 'starling_problems{job="starling", instance="b", kind="server-down"}', values: '0x1 1x8 0x3'}
      - {series: 'starling_problems{job="starling", instance="a", kind="clock"}', values: '0x14'}
      - {series: 'starling_problems{job="starling", instance="a", kind="files-scarce"}', values: '1x14'}
      - {series: 'starling_problems{job="starling", instance="a", kind="server-starting"}', values: '1x14'}
    alert_rule_test:
      - eval_time: 6m
        alertname: StarlingProblem
        exp_alerts: []
      - eval_time: 8m
        alertname: StarlingProblem
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, kind: server-down}
            exp_annotations:
              summary: "The site has a problem: server-down"
              description: "starling cluster status and the page /cluster say what to do. docs/administration/monitoring.md"
      - eval_time: 12m
        alertname: StarlingProblem
        exp_alerts: []

# Alerts for a Starling cluster; `job` is whatever the scrape is called, here matched by starling.*
# Checked by script/verify with promtool, and against a cluster that runs.
groups:
  - name: starling
    rules:
      # The servers' own list of problems. The two excluded kinds are no faults, and pass by themselves.
      - alert: StarlingProblem
        expr: max by (job, kind) (starling_problems{job=~"starling.*", kind!~"files-scarce|server-starting"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The site has a problem: {{ $labels.kind }}"
          description: "starling cluster status and the page /cluster say what to do. docs/administration/monitoring.md"
      - alert: StarlingServerDown
        expr: up{job=~"starling.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Starling server at {{ $labels.instance }} does not answer"
          description: "The cluster goes on while a majority of its voters is alive. docs/administration/members.md"
      - alert: StarlingNoLeader
        expr: max by (job) (starling_server_has_leader{job=~"starling.*"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No server knows of a leader: nothing can be written"
          description: "Is a majority of the voters alive, and do they reach one another?"
      - alert: StarlingServerWithoutLeader
        expr: starling_server_has_leader{job=~"starling.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} knows of no leader"
          description: "It may be cut off from the others."
      - alert: StarlingCannotCommit
        expr: max_over_time(starling_server_overloaded{job=~"starling.*"}[30s]) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot commit in time and refuses writes; cause: {{ $labels.cause }}"
          description: "Its log and /writez explain the cause. docs/administration/troubleshooting.md"
      - alert: StarlingTwoSites
        expr: max by (job) (starling_foreign_servers{job=~"starling.*"}) > 0
        labels: {severity: critical}
        annotations:
          summary: "The listed servers belong to different clusters, and serve different sites"
          description: "Stop the servers of the unwanted cluster, and empty their data directories. docs/administration/compose-and-kubernetes.md"
      - alert: StarlingFilesHaveTooFewCopies
        expr: max by (job) (starling_blobs_scarce{job=~"starling.*"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} picture files have too few copies"
          description: "Replace no disk until they are copied. docs/administration/troubleshooting.md"
      - alert: StarlingFilesLost
        expr: max by (job) (starling_blobs_lost{job=~"starling.*"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} picture files have no copy on any server"
          description: "A backup may still have them. docs/administration/troubleshooting.md"
      - alert: StarlingWritesFail
        expr: rate(starling_proposals_failed_total{job=~"starling.*"}[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps refusing writes or leaving them unconfirmed"
          description: "Links or disks may be too slow for bursts of writes. docs/administration/troubleshooting.md"
      - alert: StarlingManyLeaderChanges
        expr: increase(starling_server_leader_changes_seen_total{job=~"starling.*"}[15m]) > 4
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has seen {{ $value | printf \"%.0f\" }} leaders come within 15 minutes"
          description: "Paused machines, a slow disk, or a network that loses much."
      - alert: StarlingDiskFull
        expr: starling_disk_full{job=~"starling.*"} == 1
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} takes no writes: its disk is full"
          description: "It goes on by itself when there is room. docs/administration/troubleshooting.md"
      - alert: StarlingSiteClosed
        expr: max by (job) (starling_site_closed{job=~"starling.*"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The site is closed because of a restore or an unfinished upgrade"
          description: "starling cluster status says what to do. docs/administration/troubleshooting.md"
      - alert: StarlingMemoryFull
        expr: max by (job) (starling_memory_full{job=~"starling.*"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The memory for tuples is full"
          description: "Writes may be refused. docs/administration/troubleshooting.md"
      - alert: StarlingRoomForPostsFull
        expr: max by (job) (starling_posts_full{job=~"starling.*"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The room for posts is full"
          description: "Posts may be refused. docs/administration/troubleshooting.md"
      - alert: StarlingMemoryNearlyFull
        expr: starling_memory_bytes{job=~"starling.*"} > 0.8 * (starling_memory_limit_bytes{job=~"starling.*"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The tuplespace takes more than 80 % of the memory that it may"
          description: "When it has all, writes are refused. docs/administration/troubleshooting.md"
      - alert: StarlingRoomForPostsNearlyFull
        expr: starling_post_bytes{job=~"starling.*"} > 0.8 * (starling_post_limit_bytes{job=~"starling.*"} > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Posts take more than 80 % of their share of the disk"
          description: "When they have all, posts are refused. docs/administration/troubleshooting.md"
      - alert: StarlingMayNotVote
        expr: starling_may_vote{job=~"starling.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} repairs a damaged log and does not vote"
          description: "The cluster bears one failure less meanwhile. The server's log says what was damaged."
      - alert: StarlingHasNoState
        expr: starling_has_state{job=~"starling.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has a damaged state, and waits for a peer's snapshot"
          description: "It votes, but serves nothing. docs/administration/troubleshooting.md"
      - alert: StarlingWrongClock
        expr: abs(avg by (job, server) (starling_clock_ahead_seconds{job=~"starling.*"})) > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The clock of server {{ $labels.server }} is wrong by {{ $value | humanizeDuration }}"
          description: "The cluster follows the other clocks. docs/administration/troubleshooting.md"
      - alert: StarlingFarBehind
        expr: max by (job) (starling_log_last_index{job=~"starling.*"}) - on (job) group_right () starling_proposals_applied_total{job=~"starling.*"} > 10000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} trails by {{ $value | printf \"%.0f\" }} entries"
          description: "It should have caught up by now."
      - alert: StarlingSlowDisk
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(starling_log_fsync_duration_seconds_bucket{job=~"starling.*"}[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Syncing the log takes {{ $value | printf \"%.2f\" }} s at {{ $labels.instance }} (99 of 100)"
          description: "Every write waits for a majority of disks."
      - alert: StarlingSnapshotsFail
        expr: increase(starling_snapshot_failures_total{job=~"starling.*"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} could not write a snapshot"
          description: "Its log grows until one succeeds."
      - alert: StarlingBackupTooOld
        expr: time() - max by (job) (starling_last_backup_timestamp_seconds{job=~"starling.*"} > 0) > 2 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The last good backup is {{ $value | humanizeDuration }} old"
          description: "The page /admin/backups says why. docs/administration/backup.md"
      - alert: StarlingBackupGone
        expr: >-
          max by (job) (starling_last_backup_timestamp_seconds{job=~"starling.*"}) == 0
          and max by (job) (max_over_time(starling_last_backup_timestamp_seconds{job=~"starling.*"}[14d])) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The last backup is gone, and no new one has been made"
          description: "The page /admin/backups says why. docs/administration/backup.md"
      - alert: StarlingObjectStoreDown
        expr: starling_object_store_up{job=~"starling.*"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot use the object store: nobody can add pictures"
          description: "The server's log and the page /cluster say what to correct."
      - alert: StarlingBucketShared
        expr: max by (job) (starling_object_store_other_clusters{job=~"starling.*"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "Another cluster uses the same bucket or folder for pictures"
          description: "Unused pictures stay there meanwhile. docs/administration/backup.md"
      - alert: StarlingStrangers
        expr: sum by (job, instance, reason) (increase(starling_peer_dropped_frames_total{job=~"starling.*", reason=~"wrongKey|foreignCluster|unknownSender"}[10m])) > 100
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops messages at its peers' port: {{ $labels.reason }}"
          description: "A removed or foreign server goes on talking to it, or somebody tries."
      - alert: StarlingCertificateExpires
        expr: starling_peer_certificate_expires_timestamp_seconds{job=~"starling.*"} - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "After that no other server lets it in. `starling cert node` makes a new one, which is used without a restart: docs/administration/members.md"
      - alert: StarlingWebCertificateExpires
        expr: starling_web_certificate_expires_timestamp_seconds{job=~"starling.*"} - time() < 14 * 86400
        # A new server gets its certificate within minutes.
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "Browsers refuse {{ $labels.instance }} in {{ $value | humanizeDuration }}, when its certificate expires"
          description: "The page /cluster says what to do. docs/administration/proxies-and-tls.md"
      - alert: StarlingQueueWithoutWorker
        expr: >
          min by (job, queue) (starling_queue_jobs{job=~"starling.*", state="waiting"}) > 0
          and max by (job, queue) (starling_queue_jobs{job=~"starling.*", state="running"}) == 0
          and max by (job, queue) (starling_queue_paused{job=~"starling.*"}) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Jobs wait in the queue {{ $labels.queue }}, and nobody works on them"
          description: "Start a worker, or pause or clear the queue. docs/programming/queues.md"
      - alert: StarlingQueueIsLate
        expr: >
          min by (job, queue) (starling_queue_oldest_job_seconds{job=~"starling.*", state="waiting"}) > 1800
          and max by (job, queue) (starling_queue_paused{job=~"starling.*"}) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The oldest job of the queue {{ $labels.queue }} has waited for over half an hour"
          description: "A job may hang, or there are too few workers: starling queue show. docs/programming/queues.md"
      - alert: StarlingJobHangs
        expr: min by (job, queue) (starling_queue_oldest_job_seconds{job=~"starling.*", state="running"}) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A job of the queue {{ $labels.queue }} has run for over an hour"
          description: "End it with starling queue cancel, and give such jobs a limit. docs/programming/queues.md"
      - alert: StarlingJobsFail
        expr: max by (job, queue) (starling_queue_ended_jobs_per_second{job=~"starling.*", state="failed"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "Jobs of the queue {{ $labels.queue }} have failed for good"
          description: "The page /admin/queues shows their errors, and retries them. docs/programming/queues.md"
      - alert: StarlingQueuesWithoutMetrics
        expr: max by (job) (starling_queues{job=~"starling.*"}) > 200
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "There are {{ $value }} queues, and only the first 200 by name have metrics and alerts"
          description: "Clear the queues that nobody needs: starling queue list. docs/programming/queues.md"
      - alert: StarlingVersionsDiffer
        expr: count by (job) (count by (job, version) (starling_server_info{job=~"starling.*"})) > 1
        for: 1d
        labels: {severity: info}
        annotations:
          summary: "Servers of {{ $labels.job }} have run different versions for a day"
          description: "An upgrade was not finished. docs/administration/upgrade.md"

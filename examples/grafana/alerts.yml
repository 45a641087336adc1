# Prometheus alert rules for servers that are scraped as the job `ringshard`. Adjust the thresholds to your load.
groups:
  - name: ringshard
    rules:
      - alert: RingshardDown
        expr: up{job="ringshard"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "Check that the server runs, and the password in the scrape configuration."
      - alert: RingshardNoLeader
        expr: ringshard_raft_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no leader and serves no data"
          description: "Run `ringshard cluster status`, and start the nodes that it lists as missing."
      - alert: RingshardGroupDown
        expr: max by (job) (ringshard_groups_down) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The keys of {{ $value }} groups can't be reached"
          description: "Run `ringshard cluster status`, and start the nodes of those groups."
      - alert: RingshardLogFailed
        expr: ringshard_raft_log_failed == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't write its log and refuses writes"
          description: "Free space in its `dir`, or mend the disk. Writes resume without a restart."
      - alert: RingshardDiskTooSmall
        expr: ringshard_raft_disk_full == 1
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no disk space for more data and refuses writes that add some"
          description: "Delete keys, free space in its `dir`, or enlarge the disk. Writes resume without a restart."
      - alert: RingshardReplicasDiffer
        expr: increase(ringshard_raft_mismatches_total[2h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} and another node have different data"
          description: "Stop the node that differs from most, move its directories away and add it again."
      - alert: RingshardKeysForgotten
        expr: increase(ringshard_cluster_forgotten_total[1h]) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps seeing its cluster forget keys"
          description: "A cluster without disks heals by itself, but nodes fail often. Check the server logs and the network."
      - alert: RingshardShardEmptied
        expr: increase(ringshard_shards_emptied_total[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has lost the keys of a shard"
          description: "Write them again, and report the server log's lines as a bug."
      - alert: RingshardOutOfMemory
        expr: rate(redis_errors_total{err="OOM"}[5m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses writes for lack of memory"
          description: "Raise `maxmemory`, delete keys (BIGKEYS finds large ones), or set an eviction policy."
      - alert: RingshardNearlyFull
        expr: >-
          redis_memory_used_bytes / (redis_memory_max_bytes > 0) > 0.9
          and on (instance) redis_instance_info{maxmemory_policy="noeviction"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of maxmemory and does not evict"
          description: "Raise `maxmemory`, delete keys or add nodes before writes are refused."
      - alert: RingshardSaveFailed
        expr: redis_rdb_last_bgsave_status == 0 or ringshard_raft_snapshot_failed == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} can't save a snapshot"
          description: "The server log has the reason. Check free space in `dir`, and `snapshot-memory`."
      - alert: RingshardPeerAway
        expr: ringshard_raft_peer_connected == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} can't reach node {{ $labels.peer }}"
          description: "Start that node, or open its peer port."
      - alert: RingshardPeerBehind
        expr: ringshard_raft_peer_lag_entries > 10000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.peer }} lacks {{ $value }} entries of the log"
          description: "Check its disk, CPU and network."
      - alert: RingshardLeaderFlaps
        expr: increase(ringshard_raft_elections_total[15m]) > 5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has seen many changes of the leader"
          description: "Look for a node that is short of CPU, or has a slow disk or network."
      - alert: RingshardSlowWrites
        expr: histogram_quantile(0.99, rate(ringshard_raft_write_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "1 % of the writes at {{ $labels.instance }} take over {{ $value | humanizeDuration }}"
          description: "Check the disks (`raft_last_sync_ms` in INFO raft) and the network between the nodes."
      - alert: RingshardSlowCommand
        expr: histogram_quantile(0.99, rate(redis_commands_latencies_usec_bucket[5m])) > 100000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.cmd }} at {{ $labels.instance }} runs for over 100 ms"
          description: "SLOWLOG GET shows the keys and clients."
      - alert: RingshardManyClients
        expr: redis_connected_clients / redis_config_maxclients > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of maxclients"
          description: "Find their source with CLIENT LIST, or raise `maxclients`."
      - alert: RingshardMovesFail
        expr: increase(ringshard_moves_total{result="failed"}[30m]) > 3
        labels: { severity: warning }
        annotations:
          summary: "Group {{ $labels.group }} can't move keys to another group"
          description: "Run `ringshard cluster status`, and look for a group that is down or full."
      - alert: RingshardNoFailureTolerated
        expr: ringshard_cluster_tolerated_failures == 0 and max_over_time(ringshard_cluster_tolerated_failures[1d]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The cluster of {{ $labels.instance }} survives no further failure"
          description: "Run `ringshard cluster status`. Start the missing nodes, or remove those that are gone for good."
      - alert: RingshardZoneAtRisk
        expr: max by (zone) (ringshard_groups_at_risk) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The loss of zone {{ $labels.zone }} would stop {{ $value }} groups"
          description: "Run `ringshard cluster status`. The cluster needs nodes with free memory in three zones."
      - alert: RingshardCertificateExpires
        expr: ringshard_tls_certificate_expiry_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within 14 days"
          description: "Replace the files, then send SIGHUP."

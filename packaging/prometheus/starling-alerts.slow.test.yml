# promtool test rules: alerts that take a day or more. With a short evaluation interval, these tests would take minutes.
rule_files: [starling-alerts.yml]
evaluation_interval: 5m
tests:
  - interval: 5m
    input_series:
      - {series: 'starling_server_info{job="starling", instance="a", version="1"}', values: '1x400'}
      - {series: 'starling_server_info{job="starling", instance="b", version="2"}', values: '1x400'}
      - {series: 'starling_web_certificate_expires_timestamp_seconds{job="starling", instance="a"}', values: '1296000x400'}
      - {series: 'starling_web_certificate_expires_timestamp_seconds{job="starling", instance="b"}', values: '7776000x400'}
    alert_rule_test:
      - eval_time: 24h
        alertname: StarlingWebCertificateExpires
        exp_alerts: []
      - eval_time: 26h
        alertname: StarlingWebCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "Browsers refuse a in 13d 22h 0m 0s, when its certificate expires", description: "The page /cluster says what to do. docs/administration/proxies-and-tls.md"}
      - eval_time: 20h
        alertname: StarlingVersionsDiffer
        exp_alerts: []
      - eval_time: 26h
        alertname: StarlingVersionsDiffer
        exp_alerts:
          - exp_labels: {severity: info, job: starling}
            exp_annotations: {summary: "Servers of starling have run different versions for a day", description: "An upgrade was not finished. docs/administration/upgrade.md"}
  - interval: 1h
    input_series:
      - {series: 'starling_last_backup_timestamp_seconds{job="starling", instance="a"}', values: '3600x400'}
      - {series: 'starling_last_backup_timestamp_seconds{job="starling-new", instance="a"}', values: '0x400'}
      - {series: 'starling_peer_certificate_expires_timestamp_seconds{job="starling", instance="a"}', values: '1296000x400'}
    alert_rule_test:
      - eval_time: 48h
        alertname: StarlingBackupTooOld
        exp_alerts: []
      - eval_time: 52h
        alertname: StarlingBackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning, job: starling}
            exp_annotations: {summary: "The last good backup is 2d 3h 0m 0s old", description: "The page /admin/backups says why. docs/administration/backup.md"}
      - eval_time: 23h
        alertname: StarlingCertificateExpires
        exp_alerts: []
      - eval_time: 26h
        alertname: StarlingCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, job: starling, instance: a}
            exp_annotations: {summary: "The certificate of a expires in 13d 22h 0m 0s", description: "After that no other server lets it in. `starling cert node` makes a new one, which is used without a restart: docs/administration/members.md"}

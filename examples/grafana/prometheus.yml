# prometheus --config.file=examples/grafana/prometheus.yml
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: ringshard
    static_configs:
      # Each node's HTTP port. A host name other than localhost must be in the server's `http-hosts`.
      - targets: ["localhost:8080"]
    # With a password. The user needs the right to run INFO.
    # basic_auth:
    #   username: default
    #   password_file: /etc/prometheus/ringshard-password

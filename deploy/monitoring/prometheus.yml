global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: millpool
    static_configs:
      - targets: ["node1.example.org:7402", "node2.example.org:7402", "node3.example.org:7402"]

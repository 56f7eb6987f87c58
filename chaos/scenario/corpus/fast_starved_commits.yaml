# 16 is a multiple of 4, so one validator of four can lead every block that reaches a multiple of 16. It leaves each without a CC.
# Covers: FF1, FF14
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: fast_starved_commits
seed: 35201
validators: 4
application: "null"
finality: fast
topology: { type: uniform, delayMs: [4, 5] }
workload: { clients: 1, perSecond: 100 }
byzantine:
  - { validator: 3, strategy: starvedCommits }
phases: { faultsMs: 3500ms }
expect: pass

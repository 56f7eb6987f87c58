# Unsolicited, mismatched and invalid responses, while validator 0 has much to fetch.
# Covers: failure 7
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_07_sync_lies
seed: 47
validators: 4
protocol: { heartbeatMs: 200, snapshotBlocks: 8 }
workload: { perSecond: 10 }
faults:
  - { type: kill, validator: 0, at: 300ms, for: 4s }
  - { type: partition, groups: [[1, 2, 3]], at: 5s, for: 2s }
byzantine:
  - { validator: 3, strategy: syncLies }
  - { validator: 3, strategy: malformedMessages, chance: 0.5 }
phases: { faultsMs: 9s }
expect: pass

# The benchmark: four validators, a little of what every network has, one crash. Its speed is compared between versions, so change nothing here.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: light_faults
seed: 3
validators: 4
topology: { type: uniform, delayMs: [10, 40] }
protocol: { heartbeatMs: 500 }
workload: { clients: 2, perSecond: 4 }
faults:
  - { type: link, from: all, to: all, loss: 1%, duplicate: 1%, reorder: 5%, reorderMs: 50ms, at: 500ms, for: 20s }
  - { type: kill, validator: 2, at: 4s, for: 1s }
  - { type: partition, groups: [[0, 1, 2]], at: 12s, for: 1.5s }
phases: { faultsMs: 30s }
expect: pass

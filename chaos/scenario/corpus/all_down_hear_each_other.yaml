# Three of four validators crash together while the fourth is down for long, and responses are lost at first. Each responds during its own
# startup double-sign check, so nobody deadlocks and the chain continues with three.
# Covers: R16
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: all_down_hear_each_other
seed: 1603
validators: 4
protocol: { heartbeatMs: 100 }
workload: { perSecond: 10 }
faults:
  - { type: kill, validator: 3, at: 800ms, for: 5s }
  - { type: kill, validator: 0, at: 2s, for: 100ms }
  - { type: kill, validator: 1, unsynced: torn, at: 2s, for: 100ms }
  - { type: kill, validator: 2, unsynced: kept, at: 2s, for: 150ms }
  - { type: drop, from: [0, 1, 2], to: [0, 1, 2], chance: 100%, kinds: [signatures], at: 2s, for: 1s }
phases: { faultsMs: 7s }
expect: pass

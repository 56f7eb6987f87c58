# Failure 7: unsolicited, mismatched and invalid responses, while validator 0 has much to fetch.
version: 1
name: failure_07_sync_lies
seed: 47
validators: 4
protocol: { heartbeatMs: 200, snapshotBlocks: 8 }
workload: { perSecond: 10 }
faults:
  - { when: { on: time, atMs: 300 }, action: { type: crash, validator: 0 }, forMs: 4000 }
  - { when: { on: time, atMs: 5000 }, action: { type: partition, groups: [[1, 2, 3]] }, forMs: 2000 }
byzantine:
  - { validator: 3, strategy: syncLies }
  - { validator: 3, strategy: malformedMessages, chance: 0.5 }
phases: { faultsMs: 9000 }
expect: pass

# Three times, whoever leads is cut off from the others: they replace it, and it catches up afterwards.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: leader_isolated
seed: 7801
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 10, mix: { transfer: 1 } }
faults:
  - { type: partition, groups: [leader, others], at: 500ms, for: 1s, every: 2s, times: 3 }
phases: { faultsMs: 6s, settleMsMax: 30s }
expect: pass

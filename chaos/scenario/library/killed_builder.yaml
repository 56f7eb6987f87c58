# The only builder is killed while blocks use its bids: leaders build their own blocks at once, and no view is lost.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: killed_builder
seed: 930
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
sealing: { keygenWindowMs: 1000, perSecond: 2 }
builders: [{ strategy: plain }]
workload: { perSecond: 10, mix: { transfer: 1 } }
faults:
  - { type: kill, validator: 4, unsynced: kept, at: 8s, for: 3s }
phases: { faultsMs: 14s, settleMsMax: 30s }
expect: pass

# The only builder is killed while blocks use its bids: leaders build their own blocks at once, and no view is lost.
version: 1
name: killed_builder
seed: 930
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
sealing: { keygenWindowMs: 1000, perSecond: 2 }
builders: [{ strategy: plain }]
workload: { perSecond: 10, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 8000 }, action: { type: crash, validator: 4, unsynced: kept }, forMs: 3000 }
phases: { faultsMs: 14000, settleMsMax: 30000 }
expect: pass

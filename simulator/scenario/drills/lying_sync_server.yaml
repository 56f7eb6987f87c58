# A node that catches up verifies what it receives: it detects a peer with wrong heights and blocks, and asks others.
version: 1
name: lying_sync_server
seed: 914
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 0 }, action: { type: lateStart, validator: 2 }, forMs: 5000 }
byzantine:
  - { validator: 3, strategy: syncLies }
phases: { faultsMs: 10000, settleMsMax: 30000 }
expect: pass

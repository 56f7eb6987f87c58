# Some hundred blocks, of which validator 2 misses many more than the window of window.test.ts has.
version: 1
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
sealing: { keygenWindowMs: 1000, perSecond: 4 }
workload: { perSecond: 30, mix: { transfer: 8, duplicate: 1, lie: 1 } }
faults:
  - { type: kill, validator: 2, unsynced: kept, at: 2s, for: 5s }
phases: { faultsMs: 18s, settleMsMax: 30s }

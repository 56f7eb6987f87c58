# R16: three of four validators crash together while the fourth is down for long, and responses are lost at first. Each responds during its
# own startup double-sign check, so nobody deadlocks and the chain continues with three.
version: 1
name: all_down_hear_each_other
seed: 1603
validators: 4
protocol: { heartbeatMs: 100 }
workload: { perSecond: 10 }
faults:
  - { when: { on: time, atMs: 800 }, action: { type: crash, validator: 3 }, forMs: 5000 }
  - { when: { on: time, atMs: 2000 }, action: { type: crash, validator: 0 }, forMs: 100 }
  - { when: { on: time, atMs: 2000 }, action: { type: crash, validator: 1, unsynced: torn }, forMs: 100 }
  - { when: { on: time, atMs: 2000 }, action: { type: crash, validator: 2, unsynced: kept }, forMs: 150 }
  - { when: { on: time, atMs: 2000 }, action: { type: link, from: [0, 1, 2], to: [0, 1, 2], kinds: [signatures], loss: 1 }, forMs: 1000 }
phases: { faultsMs: 7000 }
expect: pass

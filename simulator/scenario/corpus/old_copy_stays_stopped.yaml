# R17: validator 1's store and counter are old copies. Its peers hold what it has signed since, so it stops before its first signature. It
# stays stopped across a restart at which they have nothing left to show, since the chain is final beyond all of it.
version: 1
name: old_copy_stays_stopped
seed: 1601
validators: 4
protocol: { heartbeatMs: 100 }
workload: { perSecond: 10 }
faults:
  - { when: { on: time, atMs: 1500 }, action: { type: rollback, validator: 1, saves: 12, hidesCounter: true } }
  - { when: { on: time, atMs: 4000 }, action: { type: crash, validator: 1 }, forMs: 200 }
phases: { faultsMs: 6000 }
expect: pass

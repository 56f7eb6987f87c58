# One clock is ten minutes ahead for a second. Nobody votes for that validator's blocks meanwhile, and soon afterwards their timestamps are
# normal again.
version: 1
name: clock_jumps_back
seed: 15
validators: 4
workload: { perSecond: 4 }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: clockSkew, validator: 2, offsetMs: 600000 }, forMs: 1000 }
phases: { faultsMs: 12000 }
expect: pass

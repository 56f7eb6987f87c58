# Clocks at the edge of R14: two within the tolerance in opposite directions, one that runs fast, and one far ahead, whose blocks get no
# votes until its lead is gone.
version: 1
name: clocks_apart
seed: 8
validators: 5
workload: { perSecond: 6 }
faults:
  - { when: { on: time, atMs: 500 }, action: { type: clockSkew, validator: 0, offsetMs: 900 } }
  - { when: { on: time, atMs: 500 }, action: { type: clockSkew, validator: 1, offsetMs: -900 } }
  - { when: { on: time, atMs: 1000 }, action: { type: clockDrift, validator: 2, partsPerMillion: 80000 }, forMs: 6000 }
  - { when: { on: time, atMs: 3000 }, action: { type: clockSkew, validator: 4, offsetMs: 5000 }, forMs: 3000 }
phases: { faultsMs: 9000 }
expect: pass

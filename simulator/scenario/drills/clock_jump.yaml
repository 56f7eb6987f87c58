# One clock jumps a minute ahead and one falls a minute behind: only those two validators lose turns as leader.
version: 1
name: clock_jump
seed: 925
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { when: { on: time, atMs: 1000 }, action: { type: clockSkew, validator: 0, offsetMs: 60000 }, forMs: 5000 }
  - { when: { on: time, atMs: 7000 }, action: { type: clockSkew, validator: 1, offsetMs: -60000 }, forMs: 5000 }
phases: { faultsMs: 14000, settleMsMax: 30000 }
expect: pass

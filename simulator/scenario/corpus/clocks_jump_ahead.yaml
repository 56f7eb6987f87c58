# One bad response from a time server puts all clocks ten minutes ahead for two seconds. Block time stays ahead and grows by 1 ms a block,
# and the chain continues at once, without waiting ten minutes.
version: 1
name: clocks_jump_ahead
seed: 14
validators: 4
workload: { perSecond: 6 }
faults:
  - { when: { on: time, atMs: 2000 }, action: { type: clockSkew, validator: 0, offsetMs: 600000 }, forMs: 2000 }
  - { when: { on: time, atMs: 2000 }, action: { type: clockSkew, validator: 1, offsetMs: 600000 }, forMs: 2000 }
  - { when: { on: time, atMs: 2000 }, action: { type: clockSkew, validator: 2, offsetMs: 600000 }, forMs: 2000 }
  - { when: { on: time, atMs: 2000 }, action: { type: clockSkew, validator: 3, offsetMs: 600000 }, forMs: 2000 }
phases: { faultsMs: 6000 }
expect: pass

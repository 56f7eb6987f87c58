# Of seven stores, one has a flipped bit and one is truncated, and both validators refuse to start. They are less than a third of the
# weight, so the rest continue.
version: 1
name: damaged_stores
seed: 9
validators: 7
faults:
  - { when: { on: height, height: 4 }, action: { type: bitFlip, validator: 1 } }
  - { when: { on: height, height: 6 }, action: { type: truncate, validator: 4 } }
  - { when: { on: time, atMs: 3000 }, action: { type: diskFull, validator: 2 }, forMs: 1500 }
phases: { faultsMs: 7000 }
expect: pass

# Of seven stores, one has a flipped bit and one is truncated, and both validators refuse to start. They are less than a third of the
# weight, so the rest continue.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: damaged_stores
seed: 9
validators: 7
faults:
  - { type: bitFlip, validator: 1, when: { on: height, height: 4 } }
  - { type: truncate, validator: 4, when: { on: height, height: 6 } }
  - { type: diskFull, validator: 2, at: 3s, for: 1.5s }
phases: { faultsMs: 7s }
expect: pass

# The validators restart cleanly one after the other, as in an upgrade, and then all at once, which only costs time.
version: 1
name: rolling_upgrade
seed: 11
validators: 4
faults:
  - { when: { on: time, atMs: 500 }, action: { type: upgrade, validator: 0 }, forMs: 600 }
  - { when: { on: time, atMs: 1500 }, action: { type: upgrade, validator: 1 }, forMs: 600 }
  - { when: { on: time, atMs: 2500 }, action: { type: upgrade, validator: 2 }, forMs: 600 }
  - { when: { on: time, atMs: 3500 }, action: { type: upgrade, validator: 3 }, forMs: 600 }
  - { when: { on: time, atMs: 5000 }, action: { type: upgrade, validator: 0 }, forMs: 300 }
  - { when: { on: time, atMs: 5000 }, action: { type: upgrade, validator: 1 }, forMs: 400 }
  - { when: { on: time, atMs: 5000 }, action: { type: upgrade, validator: 2 }, forMs: 500 }
  - { when: { on: time, atMs: 5000 }, action: { type: upgrade, validator: 3 }, forMs: 600 }
phases: { faultsMs: 7000 }
expect: pass

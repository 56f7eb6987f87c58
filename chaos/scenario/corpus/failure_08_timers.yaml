# Timers under load. Disks and links are about as slow as the smallest timeout, processes freeze and wake with every timer due, and one
# clock runs fast: views are lost, and Δ must grow until they are not.
# Covers: failure 8
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_08_timers
seed: 48
validators: 4
topology: { type: uniform, delayMs: [5, 40] }
protocol: { deltaMsMin: 20, deltaMsMax: 600, proposeDelayMs: 0 }
workload: { clients: 4, perSecond: 25 }
faults:
  - { type: slowDisk, validator: 1, by: 10ms..80ms, at: 500ms, for: 5s }
  - { type: slowDisk, validator: 2, by: 5ms..60ms, at: 800ms, for: 5s }
  - { type: pause, validator: 3, when: { on: leader, validator: 3, nth: 2 }, for: 700ms }
  - { type: pause, validator: 0, when: { on: leader, validator: 0, nth: 3 }, for: 1.2s }
  - { type: clockDrift, validator: 2, partsPerMillion: 100000, at: 1s, for: 5s }
phases: { faultsMs: 7s }
expect: pass

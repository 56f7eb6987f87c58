# The standby reaches only its own active node. Neither a handover nor a disk that hangs for a moment may stop the validator's votes.
# Covers: RS13, RS14
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_standby_cut_off
seed: 5729
validators: 4
topology: { type: uniform, delayMs: [48, 50] }
protocol: { roundTripMs: 100, heartbeatMs: 1s }
workload: { perSecond: 2, mix: { transfer: 1 } }
signers:
  validators: [0]
  expectTakeover: true
  expectLease: true
  faults:
    - { type: handover, validator: 0, at: 2s }
    - { type: hungDisk, validator: 0, at: 9s, for: 2.5s }
faults:
  - { type: partition, groups: [[0, 1, 2, 3], [0, 4]], at: 1s }
  - { type: kill, validator: 3, at: 1s }
phases: { faultsMs: 17s }
expect: pass

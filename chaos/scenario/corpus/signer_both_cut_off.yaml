# Both nodes are cut off, so the lease stays. Then the active node reaches its peers again.
# Covers: RS13
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_both_cut_off
seed: 5728
validators: 4
topology: { type: uniform, delayMs: [48, 50] }
protocol: { roundTripMs: 100, heartbeatMs: 1s }
workload: { perSecond: 1, mix: { transfer: 1 } }
signers:
  validators: [0]
  expectTakeover: true
  expectLease: true
  faults:
    - { type: partition, validator: 0, at: 2s, for: 34s }
faults:
  - { type: partition, groups: [[0, 1, 2, 3], [0, 4]], at: 1s }
  - { type: kill, validator: 3, at: 1s }
phases: { faultsMs: 52s }
expect: pass

# The active node reaches only its signer while the chain needs its validator, at round trips of 300 ms.
# Covers: RS13
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_no_peers
seed: 5724
validators: 4
topology: { type: uniform, delayMs: [148, 150] }
protocol: { roundTripMs: 300, deltaMsMax: 10s, heartbeatMs: 1s, resendMs: 1500 }
workload: { perSecond: 4, mix: { transfer: 1 } }
signers:
  validators: [0]
  expectTakeover: true
  expectLease: true
  faults:
    - { type: partition, validator: 0, at: 9s }
faults:
  - { type: kill, validator: 3, at: 6s }
phases: { faultsMs: 14.1s, settleMsMax: 90s }
expect: pass

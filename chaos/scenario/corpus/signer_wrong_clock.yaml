# The active node's clock falls behind, so it votes only for its own blocks. It keeps the lease until the operator hands over.
# Covers: RS13, RS14
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_wrong_clock
seed: 5722
validators: 4
topology: { type: uniform, delayMs: [148, 150] }
protocol: { roundTripMs: 300, deltaMsMax: 10s, heartbeatMs: 1s, resendMs: 1500 }
workload: { perSecond: 2, mix: { transfer: 1 } }
signers:
  validators: [0]
  expectLease: true
  faults:
    - { type: wrongClock, validator: 0, at: 9s }
    - { type: handover, validator: 0, at: 16s }
faults:
  - { type: kill, validator: 3, at: 6s }
phases: { faultsMs: 19.1s, settleMsMax: 90s }
expect: pass

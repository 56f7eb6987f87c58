# The active node can check no transaction while the chain needs its validator, at round trips of 300 ms.
# Covers: RS13
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_stuck_workers
seed: 5723
validators: 4
topology: { type: uniform, delayMs: [148, 150] }
protocol: { roundTripMs: 300, deltaMsMax: 10s, heartbeatMs: 1s, resendMs: 1500 }
workload: { perSecond: 10, mix: { transfer: 1 } }
signers:
  validators: [0]
  expectTakeover: true
  expectLease: true
  faults:
    - { type: stuckWorkers, validator: 0, at: 9s }
faults:
  - { type: kill, validator: 3, at: 6s }
phases: { faultsMs: 19.1s, settleMsMax: 90s }
expect: pass

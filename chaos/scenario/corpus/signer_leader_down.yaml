# The active node freezes in the view of a leader that is down, at round trips of 300 ms.
# Covers: R5, RS10
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_leader_down
seed: 5726
validators: 4
topology: { type: uniform, delayMs: [148, 150] }
protocol: { deltaMsMin: 600, roundTripMs: 300, deltaMsMax: 10s, heartbeatMs: 1s, resendMs: 2400 }
workload: { perSecond: 4, mix: { transfer: 1 } }
signers:
  validators: [0]
  expectTakeover: true
  faults:
    - { type: freeze, validator: 0, at: 9s }
faults:
  - { type: kill, validator: 3, at: 4s }
phases: { faultsMs: 14.1s, settleMsMax: 90s }
expect: pass

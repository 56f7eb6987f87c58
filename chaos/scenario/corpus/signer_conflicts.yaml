# The active node asks for signatures that would be evidence: across lost views, a restart of the signer, an epoch's end and a rising floor.
# Covers: RS2, RS4
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_conflicts
seed: 5707
validators: 4
finality: fast
topology: { type: uniform, delayMs: [1, 2] }
protocol: { heartbeatMs: 10, proposeDelayMs: 1, deltaMsMin: 20 }
members: { seats: 4, changes: [{ type: rotate, validator: 0, to: 0, at: 200ms }] }
signers:
  validators: [0]
  faults:
    - { type: conflicts, validator: 0, at: 0s }
    - { type: killSigner, validator: 0, at: 2s, for: 100ms }
faults:
  - { type: pause, validator: 2, at: 3s, for: 500ms }
phases: { faultsMs: 8s }
expect: pass

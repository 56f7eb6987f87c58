# Two handovers on a busy chain with sealing, there and back. Each loses at most one view.
# Covers: RS14
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_handover
seed: 5708
validators: 4
sealing: { perSecond: 4, mix: { valid: 1 } }
workload: { perSecond: 4 }
signers:
  validators: [0]
  expectTakeover: true
  faults:
    - { type: handover, validator: 0, at: 2s }
    - { type: handover, validator: 0, at: 7.1s }
phases: { faultsMs: 12.2s }
expect: pass

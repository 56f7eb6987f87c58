# With fast finality, the active node is cut off from its peers and its signer while the chain needs its validator.
# Covers: RS8, RS11
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_active_isolated
seed: 5703
validators: 4
finality: fast
sealing: { perSecond: 10, mix: { valid: 1 } }
workload: { perSecond: 4 }
signers:
  validators: [0]
  expectTakeover: true
  faults:
    - { type: isolate, validator: 0, at: 2.5s }
faults:
  - { type: kill, validator: 3, at: 1.5s }
phases: { faultsMs: 7.6s }
expect: pass

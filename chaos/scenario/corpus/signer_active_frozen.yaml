# The active node freezes while the chain needs its validator. It wakes up after the standby has taken over, and stays the standby.
# Covers: RS6, RS11
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_active_frozen
seed: 5702
validators: 4
sealing: { perSecond: 10, mix: { valid: 1 } }
workload: { perSecond: 4 }
signers:
  validators: [0]
  expectTakeover: true
  faults:
    - { type: freeze, validator: 0, at: 2.5s, for: 5s }
faults:
  - { type: kill, validator: 3, at: 1.5s }
phases: { faultsMs: 9s }
expect: pass

# The active node is killed while another validator is down, so no block becomes final or is decrypted without the standby.
# Covers: RS10, RS12
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_active_killed
seed: 5701
validators: 4
sealing: { perSecond: 10, mix: { valid: 1 } }
workload: { perSecond: 4 }
signers:
  validators: [0]
  expectTakeover: true
  faults:
    - { type: kill, validator: 0, at: 2.5s }
faults:
  - { type: kill, validator: 3, at: 1.5s }
phases: { faultsMs: 7.6s }
expect: pass

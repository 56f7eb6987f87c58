# The standbys are cut off while a sealed epoch ends, and then all active nodes die for good. The signers are in the next epoch, which
# the standbys can enter only after they have decrypted the last blocks together.
# Covers: RS19, RS22
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_lost_after_epoch
seed: 5716
validators: 5
protocol: { proposeDelayMs: 60 }
sealing: { keygenWindowMs: 200, perSecond: 10, mix: { valid: 1 } }
workload: { clients: 2, perSecond: 4 }
members: { seats: 5, changes: [{ type: leave, validator: 4, at: 1.6s }] }
signers:
  validators: [0, 1, 2, 3, 4]
  faults:
    - { type: lose, validator: 0, at: 4.2s }
    - { type: lose, validator: 1, at: 4.2s }
    - { type: lose, validator: 2, at: 4.2s }
    - { type: lose, validator: 3, at: 4.2s }
    - { type: lose, validator: 4, at: 4.2s }
faults:
  - { type: stop, validator: 5, at: 0s, for: 200ms }
  - { type: stop, validator: 6, at: 0s, for: 200ms }
  - { type: stop, validator: 7, at: 0s, for: 200ms }
  - { type: stop, validator: 8, at: 0s, for: 200ms }
  - { type: stop, validator: 9, at: 0s, for: 200ms }
  - { type: partition, groups: [[0, 1, 2, 3, 4], [5, 6, 7, 8, 9]], at: 1.4s }
phases: { faultsMs: 4.5s }
expect: pass

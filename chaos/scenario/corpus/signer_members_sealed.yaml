# Nodes take over during the first DKG, and while a newcomer proves readiness and the sealing key is handed to the next set.
# Covers: RS9, RS10
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_members_sealed
seed: 5709
validators: 5
sealing: { perSecond: 10, mix: { valid: 1 } }
workload: { perSecond: 4 }
members: { seats: 4, parameters: { answerMs: 5s }, changes: [{ type: join, validator: 4, at: 1.5s }] }
signers:
  validators: [0, 1, 4]
  faults:
    - { type: kill, validator: 0, at: 350ms, for: 1s }
    - { type: kill, validator: 4, at: 1.7s, for: 2s }
    - { type: kill, validator: 1, at: 2s, for: 1s }
    - { type: handover, validator: 4, at: 5s }
phases: { faultsMs: 7s }
expect: pass

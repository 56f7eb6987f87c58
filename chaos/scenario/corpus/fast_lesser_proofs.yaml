# With seven validators five fast votes are a QC and six an FC. Two peers offer the QC as proof of finality to one that follows by block sync.
# Covers: FF3
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: fast_lesser_proofs
seed: 35107
validators: 7
finality: fast
workload: { clients: 2, perSecond: 40, mix: { transfer: 1 } }
faults:
  - { type: drop, from: [1, 2, 3, 4], to: 0, chance: 100%, kinds: [proposal, certificate, vote, commit, status] }
  - { type: drop, from: [5, 6], to: 0, chance: 100%, kinds: [proposal, certificate] }
byzantine:
  - { validator: 5, strategy: syncLies }
  - { validator: 6, strategy: syncLies }
phases: { faultsMs: 2s }
expect: pass

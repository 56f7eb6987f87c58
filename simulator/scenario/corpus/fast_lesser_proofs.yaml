# With seven validators five fast votes are a QC and six an FC. Two peers offer the QC as proof of finality to one that catches up.
# Covers: FF3
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: fast_lesser_proofs
seed: 35102
validators: 7
finality: fast
workload: { clients: 2, perSecond: 40 }
faults:
  - { type: kill, validator: 0, at: 200ms, for: 1.8s }
byzantine:
  - { validator: 5, strategy: [nearlyTrueAnswers, syncLies] }
  - { validator: 6, strategy: [nearlyTrueAnswers, syncLies] }
phases: { faultsMs: 3s }
expect: pass

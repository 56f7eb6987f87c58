# Every node reads linearizably while the set changes twice and validator 3 lies. Validator 0 meanwhile gets only what barriers send.
# Covers: CL75
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: barriers_members
seed: 7503
validators: 6
topology: { type: uniform, delayMs: [1, 15] }
protocol: { barrierMs: 11 }
members:
  seats: 4
  parameters: { answerMs: 5s }
  changes:
    - { type: join, validator: 4, at: 300ms }
    - { type: rotate, validator: 1, to: 5, at: 2.5s }
workload: { perSecond: 10, mix: { transfer: 1 } }
faults:
  - { type: drop, from: all, to: 0, chance: 100%, kinds: [proposal, vote, commit, certificate, boundary, response], at: 2s, for: 3s }
byzantine:
  - { validator: 3, strategy: falseHeights }
phases: { faultsMs: 6s }
expect: pass

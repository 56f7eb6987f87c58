# Validator 3 votes for every block and never commits to one: the three others are a quorum without it.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: withheld_commit_votes
seed: 915
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
byzantine:
  - { validator: 3, strategy: withheldCommits }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass

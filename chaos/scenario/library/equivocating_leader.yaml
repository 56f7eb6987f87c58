# A leader that proposes several blocks at once, and votes for each of them, gets one of them final at most.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: equivocating_leader
seed: 911
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
byzantine:
  - { validator: 3, strategy: equivocatingLeader }
  - { validator: 3, strategy: doubleVote }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass

# A flood of votes, certificates and proposals for far-future views is not stored, and delays nobody.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: future_view_flood
seed: 912
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
byzantine:
  - { validator: 3, strategy: futureViewFlood }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass

# Two of four validators collude and break agreement: no protocol tolerates that, but their signatures prove it.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: too_many_traitors
seed: 919
validators: 4
protocol: { deltaMsMin: 1000, deltaMsMax: 2000 }
workload: { perSecond: 10, mix: { transfer: 1 } }
faults:
  - { type: partition, groups: [[0, 1, 2], [1, 2, 3]] }
byzantine:
  - { validator: 1, strategy: splitBrain }
  - { validator: 2, strategy: splitBrain }
phases: { faultsMs: 20s, settleMsMax: 30s }
expect: break

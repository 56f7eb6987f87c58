# A validator that omits sealed transactions from its inclusion lists keeps none of them out of the chain.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: censoring_lists
seed: 918
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
sealing: { perSecond: 5, mix: { valid: 1 } }
workload: { perSecond: 10, mix: { transfer: 1 } }
byzantine:
  - { validator: 3, strategy: censoringLists }
  - { validator: 3, strategy: censoringLeader }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass

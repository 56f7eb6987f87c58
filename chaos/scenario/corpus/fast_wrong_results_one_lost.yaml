# Two of seven execute a block wrongly while a third is lost for good. The other four beat their block, so the skip needs only a quorum.
# Covers: FF16, FF17
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: fast_wrong_results_one_lost
seed: 35203
validators: 7
application: "null"
finality: fast
topology: { type: uniform, delayMs: [4, 5] }
workload: { clients: 1, perSecond: 100 }
faults:
  - { type: wrongResult, validator: 4, height: 11, for: 1s }
  - { type: wrongResult, validator: 5, height: 11, for: 1500ms }
  - { type: wipe, validator: 0, at: 250ms }
phases: { faultsMs: 2s }
expect: pass

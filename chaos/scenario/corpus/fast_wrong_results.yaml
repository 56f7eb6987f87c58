# Two of four execute a block wrongly, and vote for a block that names their root. They are corrected one after the other.
# Covers: FF16, FF17
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: fast_wrong_results
seed: 35202
revision: 0
validators: 4
application: "null"
finality: fast
topology: { type: uniform, delayMs: [4, 5] }
workload: { clients: 1, perSecond: 100 }
faults:
  - { type: wrongResult, validator: 0, height: 11, for: 1s }
  - { type: wrongResult, validator: 1, height: 11, for: 1500ms }
phases: { faultsMs: 2s }
expect: pass

# A validator sends a squatter's transfers as its own batches, past its admission control. The others go on admitting their clients.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: squatting_validator
seed: 4702
validators: 4
workload: { clients: 8, perSecond: 80, mix: { transfer: 1 }, squatter: { accounts: 2, perSecond: 1500 } }
byzantine:
  - { validator: 3, strategy: uncheckedBatches }
phases: { faultsMs: 3000 }
expectSpeed: { from: 1s }
expect: pass

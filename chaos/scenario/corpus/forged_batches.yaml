# The Byzantine validator appends a forged transaction to each batch. The others reject the whole batch, penalize its author, and get the
# valid transactions with its blocks.
# Covers: D6
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: forged_batches
seed: 1702
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 40, proposeDelayMs: 10 }
workload: { perSecond: 60 }
byzantine:
  - { validator: 3, strategy: forgedBatches }
phases: { faultsMs: 1.5s }
expect: pass

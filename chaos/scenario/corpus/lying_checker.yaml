# A Byzantine author forges in its batches, and its first checker attests them. Two of seven are not more than a third.
# Covers: SP11
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: lying_checker
seed: 1704
validators: 7
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 100, proposeDelayMs: 20, sharedChecks: 7, samplesPerSecond: 0 }
workload: { perSecond: 60 }
byzantine:
  - { validator: 2, strategy: forgedBatches }
  - { validator: 3, strategy: lyingChecker }
phases: { faultsMs: 700ms }
expect: pass

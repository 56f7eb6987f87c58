# With shared signature checks and no samples, a Byzantine validator forges in its batches, attests them and votes for everything. It counts
# once, so the others wait for an honest checker, find the forgery and stop trusting attestations.
# Covers: SP11, SP12
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: lying_author
seed: 1703
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 40, proposeDelayMs: 10, sharedChecks: 4, samplesPerSecond: 0 }
workload: { perSecond: 60 }
byzantine:
  - { validator: 3, strategy: forgedBatches }
  - { validator: 3, strategy: lyingChecker }
phases: { faultsMs: 1s }
expect: pass

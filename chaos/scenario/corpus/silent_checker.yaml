# With shared signature checks, one checker withholds half of its attestations, another checks everything and attests nothing, and the
# validator set changes. Everything becomes final all the same.
# Covers: SP11, SP12
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: silent_checker
seed: 1705
validators: 5
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 100, proposeDelayMs: 20, sharedChecks: 4, samplesPerSecond: 5 }
members: { seats: 5, parameters: { epochMsMin: 300 }, changes: [{ type: leave, at: 400ms, validator: 4 }] }
workload: { perSecond: 80 }
byzantine:
  - { validator: 2, strategy: silentChecker, chance: 0.5 }
phases: { faultsMs: 2s }
expect: pass

# The leader is killed and never returns: the other three are a quorum, and the chain continues without it.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: leader_lost
seed: 7802
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 10, mix: { transfer: 1 } }
faults:
  - { type: kill, validator: leader, at: 1s, for: forever }
phases: { faultsMs: 4s, settleMsMax: 30s }
expect: pass

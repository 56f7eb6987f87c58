# One clock jumps a minute ahead and one falls a minute behind: only those two validators lose turns as leader.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: clock_jump
seed: 925
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: clockSkew, validator: 0, by: 1m, at: 1s, for: 5s }
  - { type: clockSkew, validator: 1, by: -1m, at: 7s, for: 5s }
phases: { faultsMs: 14s, settleMsMax: 30s }
expect: pass

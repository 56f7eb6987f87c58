# Twice, a random minority of the validators is suspended: the others continue, and it catches up afterwards.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: minority_paused
seed: 7803
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 10, mix: { transfer: 1 } }
faults:
  - { type: pause, validator: minority, at: 500ms, for: 1500ms, every: 2500ms, times: 2 }
phases: { faultsMs: 5s, settleMsMax: 30s }
expect: pass

# Validator 3 is down and its DNS name gets no response. The other three must still reconnect after a reset.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: dead_name
seed: 941
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: deadName, validator: 3, at: 1s }
  - { type: kill, validator: 3, at: 1s }
  - { type: reset, from: 0, to: all, at: 40s }
phases: { faultsMs: 1m, settleMsMax: 2m }
expect: pass

# Each write of validator 2 takes a fifth of a second: it lags with its votes, and nobody waits for it.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: slow_disk
seed: 926
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: slowDisk, validator: 2, by: 150ms..250ms, at: 1s, for: 8s }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass

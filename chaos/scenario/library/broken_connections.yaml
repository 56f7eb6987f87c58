# All connections break at once, twice within a second: validators reconnect, and hardly a view is lost.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: broken_connections
seed: 930
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: reset, from: all, to: all, at: 1s }
  - { type: reset, from: all, to: all, at: 2s }
phases: { faultsMs: 4s, settleMsMax: 30s }
expect: pass

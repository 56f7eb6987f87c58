# A builder's own file throws, builds invalid blocks and hangs: it loses those bids, and blocks become final without it.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failing_builder
seed: 932
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
sealing: { keygenWindowMs: 1000, perSecond: 2 }
builders: [{ fails: true }]
workload: { perSecond: 10, mix: { transfer: 1 } }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass

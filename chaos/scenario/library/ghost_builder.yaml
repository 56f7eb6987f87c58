# A builder bids with a transaction that nobody holds: no leader waits for it, and blocks become final without it.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: ghost_builder
seed: 931
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
sealing: { keygenWindowMs: 1000, perSecond: 2 }
builders: [{ strategy: unheldTails }]
workload: { perSecond: 10, mix: { transfer: 1 } }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass

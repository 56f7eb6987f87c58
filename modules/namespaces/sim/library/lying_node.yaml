# A node drops, swaps and forges the entries of namespaces while others are killed: followers see exactly what was appended.
# yaml-language-server: $schema=../../../../chaos/scenario/scenario.schema.json
version: 1
name: lying_node
seed: 1416
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
sealing: { perSecond: 1, keygenWindowMs: 2000 }
modules:
  perSecond: 0
  upgrades: [{ at: 1s, heightsAhead: 8, modules: [{ name: namespaces }] }]
workload: { clients: 1, perSecond: 5 }
faults:
  - { type: kill, validator: 1, at: 6s, for: 2s }
  - { type: kill, validator: 2, at: 11s, for: 2s }
phases: { faultsMs: 15s, settleMsMax: 1m }
expect: pass

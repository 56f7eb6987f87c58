# Two plans raise margin from version 1 to 3 while traders amend stops. One validator misses the second, and another restarts.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: margin_amendments
seed: 2903
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
topology: { type: uniform, delayMs: 35ms..45ms }
markets: { perSecond: 2 }
modules:
  perSecond: 2
  genesis: [{ name: venue }, { name: oracles }, { name: margin, version: 1 }]
  upgrades:
    - { at: 1s, heightsAhead: 8, modules: [{ name: margin, version: 2 }] }
    - { at: 4s, heightsAhead: 8, modules: [{ name: margin, version: 3 }] }
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 2, at: 4.2s, for: 3s }
  - { type: kill, validator: 0, at: 13s, for: 1s }
phases: { faultsMs: 18s, settleMsMax: 1m }
expect: pass

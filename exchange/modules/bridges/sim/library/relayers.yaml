# Two relayers race and one lies, and then the honest ones die past the deadlines: each packet is delivered or refunded, once.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: relayers
seed: 1601
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
markets: { perSecond: 0 }
modules: { perSecond: 0, genesis: [{ name: venue }, { name: bridges }] }
workload: { clients: 1, perSecond: 2 }
clusters:
  - protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
    markets: { perSecond: 0 }
    modules: { perSecond: 0, genesis: [{ name: venue }, { name: bridges }] }
    workload: { clients: 1, perSecond: 2 }
bridge:
  perSecond: 16
  validMs: 2500ms
  bucket: 4
  relayers:
    - { down: { at: 5s, for: 4s } }
    - { down: { at: 5s, for: 4500ms } }
    - { strategy: lying, down: { at: 5s, for: 3500ms } }
phases: { faultsMs: 12s }
expect: pass

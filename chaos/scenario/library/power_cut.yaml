# Under trading load, validators lose power after a vote, after a snapshot, and all at once: each serves all that it served.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: power_cut
seed: 940
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000, commonHeightsApart: 8, snapshotBlocks: 8 }
workload: { perSecond: 4, mix: { transfer: 1 } }
markets: { perSecond: 4 }
modules:
  perSecond: 0
  genesis: [{ name: venue }, { name: oracles }, { name: margin }]
faults:
  - { type: powerCut, validator: 1, when: { on: save, validator: 1, content: vote, edge: after, nth: 10 }, for: 1s }
  - { type: powerCut, validator: 0, when: { on: height, height: 11, validator: 0 }, for: 1s }
  - { type: powerCut, validator: 0, at: 8s, for: 1s }
  - { type: powerCut, validator: 1, at: 8s, for: 1s }
  - { type: powerCut, validator: 2, at: 8s, for: 1s }
  - { type: powerCut, validator: 3, at: 8s, for: 1s }
phases: { faultsMs: 11s, settleMsMax: 1m }
expect: pass

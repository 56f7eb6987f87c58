# One validator loses power right after a vote, and later all do: unsynced writes are lost, and nothing final is.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: power_cut
seed: 940
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: powerCut, validator: 1, when: { on: save, validator: 1, content: vote, edge: after, nth: 10 }, for: 1s }
  - { type: powerCut, validator: 0, at: 8s, for: 1s }
  - { type: powerCut, validator: 1, at: 8s, for: 1s }
  - { type: powerCut, validator: 2, at: 8s, for: 1s }
  - { type: powerCut, validator: 3, at: 8s, for: 1s }
phases: { faultsMs: 12s, settleMsMax: 1m }
expect: pass

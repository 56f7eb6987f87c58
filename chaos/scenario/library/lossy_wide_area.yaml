# Four regions up to 196 ms apart, and one message in twenty is lost: slower, but everything becomes final.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: lossy_wide_area
seed: 906
validators: 4
topology: { type: regions, regions: [north, west, east, far], matrix: small, jitter: 0.2 }
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
faults:
  - { type: drop, from: all, to: all, chance: 5%, for: 10s }
phases: { faultsMs: 10s, settleMsMax: 1m }
expect: pass

# One builder promises half its bond as a share of revenue that never arrives, beside one that pays as promised. A share of revenue that
# does not arrive is not owed.
# Covers: L26
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_empty_promises
seed: 817
sealing: { perSecond: 2 }
builders:
  - { strategy: emptyPromises, bond: 50000, bundlesPerSecond: 4 }
  - { bundlesPerSecond: 4 }
workload: { clients: 2, perSecond: 20, mix: { transfer: 1 } }
phases: { faultsMs: 5s }
expect: pass

# A builder seals single transactions out of searchers' groups. Most are signed for their group only, and never execute outside it.
# Covers: B10
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_split_groups
seed: 816
sealing: { perSecond: 2 }
builders:
  - { strategy: splitGroups, bundlesPerSecond: 12 }
workload: { clients: 1, perSecond: 4, mix: { transfer: 1 } }
phases: { faultsMs: 6s }
expect: pass

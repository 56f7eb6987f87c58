# A proposer reorders full unencrypted parts against what the builder signed, or ignores bids. A builder gets exactly what it pays for.
# Covers: B4
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_swapped_tails
seed: 813
protocol: { proposeDelayMs: 40 }
builders:
  - { strategy: aggressive, buildMs: [0, 1] }
workload: { clients: 4, perSecond: 120, mix: { transfer: 6, linked: 1 } }
byzantine:
  - { validator: 2, strategy: swappedTail, chance: 0.7 }
  - { validator: 2, strategy: bidCensoring, chance: 0.4 }
phases: { faultsMs: 5s }
expect: pass

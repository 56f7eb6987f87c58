# Commit votes come late, so several blocks await execution, and a builder bids its whole bond for each. The bond covers only one of them.
# Covers: B2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: builders_promised_twice
seed: 815
builders:
  - { strategy: overbidding, bond: 5000, buildMs: [0, 1] }
  - { strategy: overbidding, bond: 9000, buildMs: [0, 1] }
workload: { clients: 2, perSecond: 40, mix: { transfer: 1 } }
faults:
  - { type: delay, from: all, to: all, by: 100ms..200ms, kinds: [commit], at: 300ms, for: 3.5s }
phases: { faultsMs: 4s }
expect: pass

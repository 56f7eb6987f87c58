# Clocks at the edge of the tolerated skew: two within it in opposite directions, one that runs fast, and one far ahead, whose blocks get no
# votes until its lead is gone.
# Covers: R14
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: clocks_apart
seed: 8
validators: 5
workload: { perSecond: 6 }
faults:
  - { type: clockSkew, validator: 0, by: 900ms, at: 500ms }
  - { type: clockSkew, validator: 1, by: -900ms, at: 500ms }
  - { type: clockDrift, validator: 2, partsPerMillion: 80000, at: 1s, for: 6s }
  - { type: clockSkew, validator: 4, by: 5s, at: 3s, for: 3s }
phases: { faultsMs: 9s }
expect: pass

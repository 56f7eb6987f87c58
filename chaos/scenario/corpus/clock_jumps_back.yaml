# One clock is ten minutes ahead for a second. Nobody votes for that validator's blocks meanwhile, and soon afterwards their timestamps are
# normal again.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: clock_jumps_back
seed: 15
validators: 4
workload: { perSecond: 4 }
faults:
  - { type: clockSkew, validator: 2, by: 10m, at: 1s, for: 1s }
phases: { faultsMs: 12s }
expect: pass

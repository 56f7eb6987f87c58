# One bad response from a time server puts all clocks ten minutes ahead for two seconds. Block time stays ahead and grows by 1 ms a block,
# and the chain continues at once, without waiting ten minutes.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: clocks_jump_ahead
seed: 14
validators: 4
workload: { perSecond: 6 }
faults:
  - { type: clockSkew, validator: 0, by: 10m, at: 2s, for: 2s }
  - { type: clockSkew, validator: 1, by: 10m, at: 2s, for: 2s }
  - { type: clockSkew, validator: 2, by: 10m, at: 2s, for: 2s }
  - { type: clockSkew, validator: 3, by: 10m, at: 2s, for: 2s }
phases: { faultsMs: 6s }
expect: pass

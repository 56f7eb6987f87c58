# The scenario of `npm run bench -- --only seeds`: a partition and a kill under a light load.
# yaml-language-server: $schema=../../chaos/scenario/scenario.schema.json
version: 1
faults:
  - { type: partition, groups: [[0, 1], [2, 3]], at: 500ms, for: 500ms }
  - { type: kill, validator: 1, at: 1.5s, for: 500ms }
phases: { faultsMs: 3s }

# The nodes split into halves just before an epoch closes: neither half decides, and afterwards all agree on the next set.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: members_halves
seed: 942
validators: 6
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
members:
  seats: 4
  parameters: { answerMs: 10000, absentMs: 2000 }
  changes:
    - { type: join, validator: 4, at: 500ms }
    - { type: rotate, validator: 1, to: 5, at: 6s }
    - { type: leave, validator: 0, at: 6.5s }
workload: { perSecond: 10 }
faults:
  - { type: partition, groups: [[0, 1, 4], [2, 3, 5]], when: { on: closing }, for: 8s }
phases: { faultsMs: 18s, settleMsMax: 90s }
expect: pass

# A newcomer is killed as it saves the end of an epoch, and a validator registers its own store: both sign in the next set.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: members_restarts
seed: 943
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
members:
  seats: 4
  parameters: { answerMs: 10000, absentMs: 2000 }
  changes:
    - { type: join, validator: 4, at: 500ms }
    - { type: rotate, validator: 2, to: 2, at: 9s }
    - { type: expel, validator: 3, at: 9.5s }
workload: { perSecond: 10 }
faults:
  - { type: kill, validator: 4, unsynced: kept, when: { on: save, validator: 4, content: boundary, edge: after }, for: 1s }
phases: { faultsMs: 15s, settleMsMax: 90s }
expect: pass

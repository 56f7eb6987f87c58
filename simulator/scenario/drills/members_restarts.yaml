# A newcomer is killed as it saves the end of an epoch, and a validator registers its own store: both sign in the next set.
version: 1
name: members_restarts
seed: 943
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
members:
  seats: 4
  parameters: { answerMs: 10000, absentMs: 2000 }
  changes:
    - { type: join, validator: 4, atMs: 500 }
    - { type: rotate, validator: 2, to: 2, atMs: 9000 }
    - { type: expel, validator: 3, atMs: 9500 }
workload: { perSecond: 10 }
faults:
  - {
      when: { on: save, validator: 4, content: boundary, edge: after, nth: 1 },
      action: { type: crash, validator: 4, unsynced: kept },
      forMs: 1000,
    }
phases: { faultsMs: 15000, settleMsMax: 90000 }
expect: pass

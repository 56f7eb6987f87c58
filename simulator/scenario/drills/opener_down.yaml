# One of the validators that decrypt sealed transactions is killed: the others' shares suffice, and everything is decrypted.
version: 1
name: opener_down
seed: 932
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
sealing: { keygenWindowMs: 1000 }
workload: { perSecond: 10 }
faults:
  - { when: { on: time, atMs: 4000 }, action: { type: crash, validator: 2, unsynced: kept }, forMs: 5000 }
phases: { faultsMs: 12000, settleMsMax: 30000 }
expect: pass

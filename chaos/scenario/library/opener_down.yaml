# One of the validators that decrypt sealed transactions is killed: the others' shares suffice, and everything is decrypted.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: opener_down
seed: 932
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 2000 }
sealing: { keygenWindowMs: 1000 }
workload: { perSecond: 10 }
faults:
  - { type: kill, validator: 2, unsynced: kept, at: 4s, for: 5s }
phases: { faultsMs: 12s, settleMsMax: 30s }
expect: pass

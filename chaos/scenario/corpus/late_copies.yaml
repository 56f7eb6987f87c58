# Transactions reach one validator after they are final, and the application has no nonces: nobody may order them again.
# Covers: M2
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: late_copies
seed: 990
application: "null"
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
workload: { clients: 3, perSecond: 40, mix: { transfer: 2, duplicate: 1 } }
faults:
  - { type: delay, from: [0, 1, 2], to: 3, by: 200ms..600ms, kinds: [transactions], at: 100ms, for: 2.9s }
phases: { faultsMs: 3s }
expect: pass

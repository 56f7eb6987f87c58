# A balance that covers one transaction is promised to many, and earlier transactions spend it, within one block and across several
# unexecuted ones, since commit votes come late. No honest leader includes a transaction that cannot pay.
# Covers: M6
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: promised_fees
seed: 1606
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
workload: { clients: 3, perSecond: 30, mix: { transfer: 4, promised: 1 } }
faults:
  - { type: delay, from: all, to: all, by: 50ms..150ms, kinds: [commit], at: 800ms, for: 1.5s }
phases: { faultsMs: 2.5s }
expect: pass

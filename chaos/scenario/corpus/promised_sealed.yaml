# Senders spend their balance in a sealed transaction, ahead of many others of theirs. Nobody can read it when the next block is built, so
# that block takes one transaction from each such sender.
# Covers: M6
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: promised_sealed
seed: 4
validators: 4
topology: { type: uniform, delayMs: [2, 6] }
workload: { clients: 3, perSecond: 30, mix: { transfer: 4, promised: 2 } }
sealing: { perSecond: 10, mix: { valid: 1 } }
phases: { faultsMs: 4s }
expect: pass

# Shares leave on commit votes that are not checked yet, while nodes take over, a signer is down, and two nodes have one validator's links.
# Votes are lost around the handover, so that blocks of failed views are held then.
# Covers: SL3, SP14, RS10
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_sealed_unproven
seed: 9803
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { resendMs: 200, proofDelayMs: 100 }
sealing: { perSecond: 20, listIntervalMs: 100, mix: { valid: 1 } }
workload: { perSecond: 2 }
signers:
  validators: [0, 1]
  faults:
    - { type: handover, validator: 0, at: 1.2s }
    - { type: killSigner, validator: 1, at: 3s, for: 200ms }
    - { type: splitBrain, validator: 0, at: 3.5s }
faults:
  - { type: drop, from: all, to: all, chance: 100%, kinds: [vote], at: 1.1s, for: 1.3s }
phases: { faultsMs: 6s }
expect: pass

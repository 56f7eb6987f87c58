# All validators have signers, which die between a write and its answers, or lose that write.
# Covers: RS3, RS12
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_killed
seed: 5706
validators: 4
finality: fast
workload: { perSecond: 20 }
signers:
  validators: [0, 1, 2, 3]
  faults:
    - { type: killSigner, validator: 0, at: 1s, for: 300ms }
    - { type: killSigner, validator: 1, at: 1s, for: 300ms }
    - { type: signerPowerCut, validator: 2, at: 2s, for: 300ms }
    - { type: signerPowerCut, validator: 0, at: 3s, for: 300ms }
    - { type: killSigner, validator: 2, at: 3s, for: 300ms }
phases: { faultsMs: 4s }
expect: pass

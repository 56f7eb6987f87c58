# Both nodes believe that they are active, and both have links. The old one sees votes that it has not cast, and must not stop the signer.
# Covers: RS6, RS12
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_split_brain
seed: 5705
validators: 4
signers:
  validators: [0]
  expectTakeover: true
  faults:
    - { type: splitBrain, validator: 0, at: 1s }
phases: { faultsMs: 11s }
expect: pass

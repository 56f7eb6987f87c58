# The active node still reaches its signer, but no peer. The chain goes on without it, and the standby gets the lease.
# Covers: RS13
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: signer_active_partitioned
seed: 5704
validators: 4
signers:
  validators: [0]
  expectTakeover: true
  faults:
    - { type: partition, validator: 0, at: 4s }
phases: { faultsMs: 9.1s }
expect: pass

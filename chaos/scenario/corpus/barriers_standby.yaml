# Validator 0's first node goes on after its lease has ended, and gets only what barriers send, as does validator 1. With the lies of
# validator 3, the old records of that node would complete a quorum.
# Covers: CL75
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: barriers_standby
seed: 7504
validators: 4
protocol: { barrierMs: 20 }
workload: { perSecond: 4 }
signers:
  validators: [0]
  faults:
    - { type: splitBrain, validator: 0, at: 1s }
faults:
  - {
      type: drop,
      from: [0, 1, 2, 3, 4],
      to: [0, 1],
      chance: 100%,
      kinds: [proposal, vote, commit, timeout, certificate, response],
      at: 1s,
      for: 6s,
    }
byzantine:
  - { validator: 3, strategy: falseHeights }
phases: { faultsMs: 8s }
expect: pass

# Blocks are executed before their commit votes are checked. Votes reach all but validator 0 later than the timeouts, so it holds blocks
# as certified that the others skip. It must not take those for final.
# Covers: SP14, R8
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: unproven_revoked
seed: 115
validators: 4
topology: { type: uniform, delayMs: [2, 10] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, resendMs: 100, proofDelayMs: 50 }
workload: { perSecond: 20 }
faults:
  - { type: delay, from: all, to: [1, 2, 3], by: 60ms..320ms, kinds: [vote, certificate], at: 500ms, for: 3s }
phases: { faultsMs: 3.5s }
expect: pass

# Decryption is blocked for long. Ordering continues, without sealed lanes once 16 blocks wait, until decryption catches up.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_cap
seed: 308
validators: 4
topology: { type: uniform, delayMs: [2, 8] }
protocol: { proposeDelayMs: 0, heartbeatMs: 100 }
sealing: { perSecond: 50, openMs: 200, mix: { valid: 4, failing: 1 } }
workload: { clients: 2, perSecond: 40 }
faults:
  - { type: drop, from: all, to: all, chance: 100%, kinds: [shares, seeds], at: 1.5s, for: 2s }
phases: { faultsMs: 5s }
expect: pass

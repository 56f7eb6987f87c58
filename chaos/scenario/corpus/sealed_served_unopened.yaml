# A returning node is served blocks that nobody has decrypted yet, decrypts them with everybody's shares, and executes them in order.
# Covers: SL5
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: sealed_served_unopened
seed: 13
validators: 4
topology: { type: uniform, delayMs: [40, 120] }
protocol: { deltaMsMin: 200, deltaMsMax: 600, heartbeatMs: 300 }
sealing: { keygenWindowMs: 500, openMs: 900, perSecond: 20 }
workload: { clients: 1, perSecond: 7 }
faults:
  - { type: kill, validator: 1, at: 3s, for: 2s }
  - { type: kill, validator: 2, at: 7s, for: 2s }
  - { type: delay, from: [0, 2, 3], to: [0, 2, 3], by: 300ms..900ms, kinds: [shares, seeds], at: 4.5s, for: 6s }
phases: { faultsMs: 11s }
expect: pass

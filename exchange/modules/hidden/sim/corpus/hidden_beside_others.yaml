# Hidden pools beside congestion fees, rent, statements, guards and a builder, while every validator restarts once.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: hidden_beside_others
seed: 2337
protocol: { deltaMsMin: 100, deltaMsMax: 1000, proofDelayMs: 50 }
topology: { type: uniform, delayMs: 5ms..25ms }
markets: { perSecond: 0 }
sealing: { perSecond: 1 }
builders: [{ bundlesPerSecond: 1 }]
modules:
  perSecond: 2
  genesis:
    - { name: venue }
    - { name: oracles }
    - { name: margin }
    - { name: guards }
    - { name: fees }
    - { name: rent }
    - { name: statements }
    - { name: hidden }
  prices: [100, 100, 97, 94, 91, 88]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 0, at: 4s, for: 500ms }
  - { type: kill, validator: 1, at: 4s, for: 500ms }
  - { type: kill, validator: 2, at: 4s, for: 500ms }
  - { type: kill, validator: 3, at: 4s, for: 500ms }
phases: { faultsMs: 9s }
expect: pass

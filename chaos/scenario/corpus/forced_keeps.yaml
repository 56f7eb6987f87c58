# Validator 3 ends each of its fast views in a KC, which leaves no gap in the chain. It loses turns all the same, and the chain keeps more
# than half of its speed.
# Covers: FF8, LT3
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: forced_keeps
seed: 4732
validators: 4
finality: fast
topology: { type: uniform, delayMs: [1, 5] }
application: "null"
workload: { perSecond: 100, mix: { transfer: 1 } }
byzantine:
  - { validator: 3, strategy: forcedKeeps }
phases: { faultsMs: 6s }
expectSpeed: { from: 2s }
expect: pass

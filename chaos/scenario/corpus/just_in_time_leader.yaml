# Validator 3 sends each proposal just before its deadline. Δ stays at its lower bound, the validator loses turns, and the chain keeps
# more than half of its speed.
# Covers: LT1, LT3, LT4
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: just_in_time_leader
seed: 4731
validators: 4
topology: { type: uniform, delayMs: [1, 5] }
protocol: { deltaMsMax: 10000 }
application: "null"
workload: { perSecond: 100, mix: { transfer: 1 } }
byzantine:
  - { validator: 3, strategy: justInTime }
phases: { faultsMs: 6s }
expectSpeed: { from: 2s }
expect: pass

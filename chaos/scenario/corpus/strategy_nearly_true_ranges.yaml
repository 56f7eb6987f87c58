# Validator 0 gets blocks only by requesting headers and then blocks, and only the Byzantine validator announces a height. Its responses
# have exactly one defect. A peer that was caught is asked last, so validator 0 keeps restarting, which resets that.
# Covers: R7, failure 7
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: strategy_nearly_true_ranges
seed: 1612
validators: 4
topology: { type: uniform, delayMs: [1, 4] }
protocol: { heartbeatMs: 40, proposeDelayMs: 0 }
workload: { perSecond: 30 }
faults:
  - { type: drop, from: [1, 2, 3], to: 0, chance: 100%, kinds: [proposal, vote, commit, certificate, transactions], at: 200ms, for: 2.3s }
  - { type: drop, from: [1, 2], to: 0, chance: 100%, kinds: [status], at: 200ms, for: 2.3s }
  - { type: kill, validator: 0, at: 400ms, for: 20ms }
  - { type: kill, validator: 0, at: 600ms, for: 20ms }
  - { type: kill, validator: 0, at: 800ms, for: 20ms }
  - { type: kill, validator: 0, at: 1s, for: 20ms }
  - { type: kill, validator: 0, at: 1.2s, for: 20ms }
  - { type: kill, validator: 0, at: 1.4s, for: 20ms }
  - { type: kill, validator: 0, at: 1.6s, for: 20ms }
  - { type: kill, validator: 0, at: 1.8s, for: 20ms }
  - { type: kill, validator: 0, at: 2s, for: 20ms }
  - { type: kill, validator: 0, at: 2.2s, for: 20ms }
byzantine:
  - { validator: 3, strategy: nearlyTrueAnswers, chance: 0.5 }
phases: { faultsMs: 2.5s }
expect: pass

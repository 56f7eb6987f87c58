# A paused validator finds several blocks final. Its ledger begins the closing block before it could validate that block.
# Covers: EL4, FF13
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: closing_behind_slow_ledger
seed: 7810
validators: 5
topology: { type: uniform, delayMs: [1, 5] }
# The leader executes the parent before it proposes, so the closing block names the parent's state.
protocol: { ledgerMs: [5, 20], proposeDelayMs: 45 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 200ms }
workload: { perSecond: 60 }
faults:
  - { type: pause, validator: 2, at: 800ms, for: 700ms }
phases: { faultsMs: 1600ms }
expect: pass

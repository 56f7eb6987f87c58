# Runaway bots are paused and resume while a validator is killed: all validators agree on every pause and every daily limit.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: runaway_bots
seed: 3012
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
topology: { type: uniform, delayMs: 35ms..45ms }
markets: { perSecond: 0 }
modules:
  perSecond: 0
  genesis: [{ name: venue }, { name: oracles }, { name: margin }, { name: guards }]
  prices: [100, 100, 101, 100]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 1, at: 5s, for: 4s }
phases: { faultsMs: 13s, settleMsMax: 1m }
expect: pass

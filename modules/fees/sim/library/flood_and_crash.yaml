# Tenfold spam and useless cancels drive fees up and a validator crashes while they fall: no fee ever exceeds its offer.
# yaml-language-server: $schema=../../../../chaos/scenario/scenario.schema.json
version: 1
name: flood_and_crash
seed: 3101
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
topology: { type: uniform, delayMs: 15ms..25ms }
sealing: { perSecond: 1 }
markets: { perSecond: 5 }
modules:
  perSecond: 0
  genesis: [{ name: fees }]
workload: { clients: 1, perSecond: 2 }
faults:
  - { type: kill, validator: 1, at: 4s, for: 1s }
  - { type: kill, validator: 2, at: 9s, for: 4s }
phases: { faultsMs: 21s, settleMsMax: 1m }
expect: pass

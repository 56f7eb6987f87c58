# Debtors hold perpetuals when their venue switches to segregated margin. One validator misses that, and one is wiped later.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: lending_segregation
seed: 3840
protocol: { deltaMsMin: 100, deltaMsMax: 1000, commonHeightsApart: 16, joiningLead: 30, snapshotBlocks: 16 }
markets: { perSecond: 0 }
modules:
  perSecond: 0
  genesis: [{ name: venue }, { name: oracles }, { name: margin }, { name: lending }]
  # After the last day the price moves through the makers' quotes both ways, which brings every closing order within its limit.
  prices: [100, 100, 100, 100, 100, 100, 100, 100, 101, 101, 100, 99, 99, 100]
  segregateAtMs: 4s
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 1, at: 4.5s, for: 2s }
  - { type: wipe, validator: 2, at: 8s, for: 1s }
phases: { faultsMs: 15s, settleMsMax: 1m }
expect: pass
expectStateSync: [2]

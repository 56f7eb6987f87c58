# Two margin pools are held at an edge. The venue retires one twice, and settles the other's perpetual at the price from before the rise.
# Each must end at the market's price. The name selects the clients of ending_script.ts.
# Covers: HO45, HO46
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: hidden_scripted_endings
seed: 2346
protocol: { deltaMsMin: 100, deltaMsMax: 1000, proposeDelayMs: 80 }
markets: { perSecond: 0 }
sealing: { perSecond: 0 }
modules:
  perSecond: 0
  genesis:
    - { name: venue }
    - { name: oracles }
    - { name: margin }
    - { name: hidden, parameters: { accountFee: "3", patienceMs: 10000, pools: "2:10:0:0,3:10:0:0" } }
  prices: [100, 100, 100, 100, 100, 104, 108, 113, 118, 123]
workload: { clients: 1, perSecond: 1 }
phases: { faultsMs: 15s }
expect: pass

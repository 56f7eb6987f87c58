# Covered series expire through a fall on a venue with segregated margin, while two validators restart in turn.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: options_covered
seed: 3003
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
topology: { type: uniform, delayMs: 35ms..45ms }
markets: { perSecond: 0 }
modules:
  perSecond: 0
  prices: [100, 100, 100, 100, 100, 100, 96, 92, 88, 84]
  genesis:
    - { name: venue }
    - { name: oracles }
    - name: margin
      parameters:
        {
          contracts: "BTC/USD:2:1:1:10%:10000000,ETH/USD:2:1:1:10%:10000000",
          takerPpm: 450,
          makerPpm: 150,
          rebatePpm: 0,
          margin: segregated,
        }
    - { name: options }
# The first near expiry comes after about 10 s.
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 0, at: 5s, for: 2s }
  - { type: kill, validator: 2, at: 9s, for: 2s }
phases: { faultsMs: 13s, settleMsMax: 1m }
expect: pass

# Nearly every block has transfers and no sealed lane, so the blocks that request shares are executed before their CC is checked.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: hidden_plain_blocks
seed: 2338
protocol: { deltaMsMin: 100, deltaMsMax: 1000, proofDelayMs: 200 }
topology: { type: uniform, delayMs: 40ms..41ms }
markets: { perSecond: 0 }
sealing: { perSecond: 0 }
modules:
  perSecond: 0
  genesis: [{ name: venue }, { name: oracles }, { name: margin }, { name: hidden }]
  prices: [100, 100, 97, 94, 91, 88]
workload: { clients: 2, perSecond: 30 }
phases: { faultsMs: 7s }
expect: pass

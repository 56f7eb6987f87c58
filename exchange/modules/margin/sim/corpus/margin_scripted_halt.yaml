# A contract's settlement comes due in a halt of the chain, during which the price falls by 8 %. It must wait for the new price.
# The name selects the clients of scripted_run.ts, and a venue's delay of 10 s.
# Covers: X500, X501
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: margin_scripted_halt
seed: 2951
protocol: { deltaMsMin: 500, deltaMsMax: 1000, proposeDelayMs: 400 }
markets: { perSecond: 0 }
modules:
  perSecond: 0
  genesis: [{ name: venue }, { name: oracles }, { name: margin }]
  prices: [100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 100, 92]
workload: { clients: 1, perSecond: 1 }
faults:
  - { type: kill, validator: 1, at: 10s, for: 32s }
  - { type: kill, validator: 2, at: 10s, for: 32s }
phases: { faultsMs: 120s }
expect: pass

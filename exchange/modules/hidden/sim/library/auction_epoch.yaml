# The validators change while hidden auctions are opened, and one sends false shares: fills equal those of a plain auction.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: auction_epoch
# With this seed an auction asks for its opening while the validator is down.
seed: 2336
validators: 5
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
topology: { type: uniform, delayMs: 35ms..45ms }
markets: { perSecond: 0 }
sealing: { perSecond: 1 }
members:
  seats: 4
  changes:
    - { type: rotate, validator: 1, to: 4, at: 15s }
byzantine:
  - { validator: 3, strategy: corruptedShares }
modules:
  perSecond: 0
  genesis:
    - { name: venue }
    - { name: oracles }
    - { name: margin }
    # Only the auction pool, with time for real proofs.
    - { name: hidden, parameters: { accountFee: "3", patienceMs: 60000, pools: "1:100:333:7000" } }
  prices: [100]
workload: { clients: 1, perSecond: 1 }
# With one validator down and one lying, two true shares are too few. So the opening waits for the new validator.
faults:
  - { type: kill, validator: 1, at: 6s }
# The killed validator returns when the faults end, so the change must be over by then.
phases: { faultsMs: 24s, settleMsMax: 1m }
expect: pass

# Validator 0 gives the transactions of its fast blocks to validator 3 only, and ignores requests. That one's fast vote rules out a TC, so
# the view ends only when the other two hold the block. They must get its transactions from the voter.
# Covers: FF7, LT3
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: withheld_fast_body
seed: 4744
validators: 4
finality: fast
protocol: { deltaMsMax: 10000, resendMs: 500 }
application: "null"
workload: { perSecond: 100, mix: { transfer: 1 } }
byzantine:
  - validator: 0
    strategy: scheduled
    schedule:
      - { action: withhold, kinds: transactions, peers: [1, 2] }
      - { action: withhold, kinds: [response, timeout, keep] }
phases: { faultsMs: 5s }
expectSpeed: { from: 0 }
expect: pass

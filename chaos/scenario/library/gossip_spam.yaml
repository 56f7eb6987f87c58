# A validator that replays messages, sends garbage and floods all queues does not crowd out the others.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: gossip_spam
seed: 931
validators: 4
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
workload: { perSecond: 20, mix: { transfer: 1 } }
byzantine:
  - { validator: 3, strategy: delayedReplay }
  - { validator: 3, strategy: malformedMessages }
  - { validator: 3, strategy: byteFlood, chance: 0.2 }
phases: { faultsMs: 10s, settleMsMax: 30s }
expect: pass

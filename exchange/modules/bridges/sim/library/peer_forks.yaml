# A quorum of the peer signs a second chain that pays a thief: a relayer freezes the bridge, and the loss stays within the bucket.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: peer_forks
seed: 1603
protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
markets: { perSecond: 0 }
modules: { perSecond: 0, genesis: [{ name: venue }, { name: bridges }] }
workload: { clients: 1, perSecond: 2 }
clusters:
  - protocol: { deltaMsMin: 100, deltaMsMax: 1000 }
    markets: { perSecond: 0 }
    modules: { perSecond: 0, genesis: [{ name: venue }, { name: bridges }] }
    workload: { clients: 1, perSecond: 2 }
bridge: { perSecond: 16, mix: { transfer: 1 }, bucket: 4, forkAt: 7s }
phases: { faultsMs: 12s }
expect: pass

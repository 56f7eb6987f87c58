# Beside rent and fees, blobs are shared among five validators of unequal weights, whose runs do not divide evenly.
# yaml-language-server: $schema=../../../../../chaos/scenario/scenario.schema.json
version: 1
name: blobs_weights
seed: 1718
weights: [2, 1, 1, 1, 2]
modules:
  perSecond: 2
  genesis: [{ name: fees }, { name: rent }, { name: namespaces }, { name: blobs }]
workload: { clients: 1, perSecond: 5 }
phases: { faultsMs: 3s }
expect: pass

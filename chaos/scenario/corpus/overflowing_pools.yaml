# Small pools overflow, so one validator holds work that the leader has evicted. It passes a transaction on, and no view times out.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: overflowing_pools
seed: 35301
validators: 4
protocol: { poolTransactionsMax: 32, blockTransactionsMax: 4 }
workload: { clients: 8, perSecond: 250, mix: { transfer: 1 } }
phases: { faultsMs: 500 }
expect: pass

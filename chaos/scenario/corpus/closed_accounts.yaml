# Accounts are opened for a deposit, closed and reopened, while their earlier transactions are replayed. None executes twice.
# Covers: L23, L24
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: closed_accounts
seed: 818
workload: { clients: 4, perSecond: 60, mix: { replay: 4, linked: 1, invalid: 2 } }
phases: { faultsMs: 8s }
expect: pass

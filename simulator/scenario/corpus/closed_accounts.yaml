# Accounts are opened for a deposit, closed and reopened, while their earlier transactions are replayed. None executes twice (L23, L24).
version: 1
name: closed_accounts
seed: 818
workload: { clients: 4, perSecond: 60, mix: { replay: 4, linked: 1, invalid: 2 } }
phases: { faultsMs: 8000 }
expect: pass

# Validator 3 votes and withholds its commit votes while validator 0 is away: a chain without commit certificates, longer than what is
# fetched block by block. Once validator 0 is back its commit votes make all of it final.
# Covers: R4, R5, R7
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: withheld_commits
seed: 71
validators: 4
topology: { type: uniform, delayMs: [1, 2] }
protocol: { deltaMsMin: 20, deltaMsMax: 60, heartbeatMs: 10, proposeDelayMs: 0, resendMs: 100, syncMs: [0, 0.5] }
application: "null"
workload: { clients: 2, perSecond: 40 }
faults:
  - { type: kill, validator: 0, at: 300ms, for: 2.5s }
byzantine:
  - { validator: 3, strategy: withheldCommits }
phases: { faultsMs: 3.5s }
expect: pass

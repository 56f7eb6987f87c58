# One client keeps hundreds of transfers waiting that a leader takes one at a time. They are no backlog, so honest clients are admitted.
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: squatting_client
seed: 4701
validators: 4
workload: { clients: 8, perSecond: 80, mix: { transfer: 1 }, squatter: { accounts: 3, perSecond: 1500 } }
phases: { faultsMs: 3000 }
expectSpeed: { from: 1s }
expect: pass

# All commit votes are lost. Blocks are certified one after the other (everybody enters the next view by QC), none of them is final, and the
# unfinished chain grows until its commit votes come through again. With fast finality the fast votes are lost too.
# Covers: R4
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: must_stall_commit_votes_lost
seed: 25
validators: 4
faults:
  - { type: drop, from: all, to: all, chance: 100%, kinds: [commit, fastVote] }
phases: { faultsMs: 6s }
expect: stall

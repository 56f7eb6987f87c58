# A well-formed invalid signature, votes in others' names, and certificates that do not verify. Aggregates are rebuilt without them.
# Covers: failure 6
# yaml-language-server: $schema=../scenario.schema.json
version: 1
name: failure_06_bad_signatures
seed: 46
validators: 7
byzantine:
  - { validator: 2, strategy: forgedVotes }
  - { validator: 5, strategy: invalidCertificates }
  - { validator: 5, strategy: mutatedMessages, chance: 0.5 }
expect: pass

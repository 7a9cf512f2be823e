# Known bugs of RabbitMQ 3.10, which Go tests and nightly runs report without failing. Remove an entry to see its bug fail.
- subject: rabbitmq
  claims: [no-crash]
  logged: not_a_dets_file
  reason: >-
    If power fails before Mnesia has synced a new schema.DAT, the file is unreadable, and the broker does not start.
- subject: rabbitmq
  setting: quorum
  claims: [no-lost-write, no-lost-element]
  symptom: lost-write
  needs: [network]
  logged: inconsistent_database
  reason: >-
    If a partition heals just as the brokers detect it, they confirm new queues for a second or two although their copies
    of Mnesia have split. They then restart and keep one copy, so the other queues are gone with their confirmed messages.

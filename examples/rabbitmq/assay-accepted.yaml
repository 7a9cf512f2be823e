# Known bugs of RabbitMQ 3.10, which Go tests and nightly runs report without failing. Remove an entry to see its bug fail.
- subject: rabbitmq
  claims: [no-crash]
  logged: not_a_dets_file
  reason: >-
    If power fails before Mnesia has synced a new schema.DAT, the file is unreadable, and the broker does not start.

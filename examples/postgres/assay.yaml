driver: postgres
roles:
  db:
    image:
      programs: [/usr/lib/postgresql/*/bin/postgres, /usr/lib/postgresql/*/bin/initdb]
      paths: [/usr/lib/postgresql/*/lib/*.so, /usr/share/postgresql]
    user: postgres
    data: /data
    init: initdb -D /data --no-locale
    command: postgres -D /data -c listen_addresses=* -c hba_file=/etc/pg_hba.conf -c unix_socket_directories=/tmp
    files:
      /etc/pg_hba.conf: host all all all trust

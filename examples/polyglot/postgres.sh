# Starts one node of PostgreSQL. The data directory gets its name only when it is complete and
# synced, so that a first start can be interrupted.
set -e
if [ ! -d /data/pg ]; then
	if [ -n "$PRIMARY" ]; then
		# A power loss resets no connection. Without keepalives, a standby that is in the middle of
		# connecting waits for the primary's answer for two hours.
		source="host=$PRIMARY keepalives_idle=2 keepalives_interval=2 keepalives_count=3"
		until rm -rf /data/new && pg_basebackup -d "$source" -D /data/new --write-recovery-conf --checkpoint=fast; do sleep 0.2; done
	else
		rm -rf /data/new
		initdb -D /data/new --locale=C --wal-segsize=1 --auth=trust
		echo "CREATE TABLE kv (k text PRIMARY KEY, register bigint, list bigint[])" | postgres --single -D /data/new postgres
	fi
	mv /data/new /data/pg
	sync /data
fi
rm -f /data/pg/postmaster.pid # after a crash it names a process of the container's former life
exec postgres -D /data/pg -c hba_file=/etc/pg_hba.conf -c listen_addresses='*' -c unix_socket_directories= \
	-c shared_buffers=16MB -c dynamic_shared_memory_type=mmap -c wal_keep_size=256MB -c deadlock_timeout=50ms "$@"

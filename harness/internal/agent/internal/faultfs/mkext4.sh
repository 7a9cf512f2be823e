#!/bin/sh
# Writes empty.ext4.gz: the beginning of an empty file system of 4 GiB, whose rest is zeros.
set -eu
image=$(mktemp)
trap 'rm "$image"' EXIT
id=a55a7000-0000-4000-8000-000000000000
E2FSPROGS_FAKE_TIME=1 mkfs.ext4 -q -b 4096 -N 65536 -I 256 -m 0 -J size=16 -U $id \
	-O none,has_journal,ext_attr,dir_index,filetype,extent,flex_bg,sparse_super,sparse_super2,large_file,dir_nlink,uninit_bg \
	-E num_backup_sb=0,packed_meta_blocks=1,hash_seed=$id "$image" 4G
truncate -s 33M "$image"
gzip -9n <"$image" >empty.ext4.gz
truncate -s 4G "$image"
e2fsck -fn "$image"

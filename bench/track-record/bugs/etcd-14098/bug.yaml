system: etcd
kind: not-reproduced
title: After a loss of unsynced writes, a node refuses to start because a log record exceeds the size limit.
link: https://github.com/etcd-io/etcd/issues/14098
obstacle: >-
  Repeated torn writes on one node of 3.5.4 never caused this error. The record length in the report, 13563782407139376, is seven bytes of the
  ASCII digit 0, and a maintainer suspected the file system or a flipped bit. A simulated power loss leaves old data or zero bytes in a sector, and never invents content.
  Two other causes of the same message are reproduced: etcd-14025 and etcd-15068.

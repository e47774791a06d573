#!/bin/bash
# Usage: sandbox.sh COMMAND...
# Runs a command in private network, mount and PID namespaces. Every port is free, only loopback is reachable, the
# documentation's host names resolve, and all processes end with the command. It needs root or user namespaces.
set -e
if [ $$ != 1 ]; then
  [ "$EUID" = 0 ] || user=--map-root-user
  exec unshare $user --net --pid --mount-proc --kill-child "$0" "$@"
fi
PATH=$PATH:/usr/sbin ip link set lo up
# getaddrinfo ignores IPv4 unless an interface has an address other than 127.0.0.1.
PATH=$PATH:/usr/sbin ip address add 127.0.0.2/8 dev lo

# Make /etc private. /media has the same depth, so relative links still resolve.
mount --rbind /etc /media
mount -t tmpfs -o mode=755 tmpfs /etc
ln -s /media/* /etc
rm -f /etc/hosts /etc/resolv.conf /etc/kafka
{
  echo "127.0.0.1 localhost $HOSTNAME node1 host.docker.internal"
  echo 127.0.0.1 kafka kafka1 kafka2 kafka.test kafka.example.com broker.example.com
  for node in 2 3 4 5; do echo "127.0.0.1$node node$node"; done
} > /etc/hosts

# This shell stays as process 1, which reaps the orphans.
export SAMSA_TEST_SANDBOX=1
"$@"
exit

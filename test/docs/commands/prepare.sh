# The files, brokers and clients that the documented commands assume. `prepare` selects them by the text of a
# command, so an example can move to another page.

CLUSTER=MkU3OEVBNTcwNTJENDM2Qg
# The directory id of the controller that loses its disk.
LOST_DIRECTORY=CwAV4maXQKOX31wV5sKywA

write_files() {
  mkdir -p node_modules/.bin protos ~/.config/samsa
  ln -s "$BIN/samsa" node_modules/.bin
  ln -s "$ROOT/node_modules/kafkajs" node_modules
  ln -s "$DIST" dist
  cp "$ROOT"/examples/explore-kafkajs/{service.js,check.js,seed.yaml} .
  echo 'staging=kafka1:9092,kafka2:9092' > ~/.config/samsa/brokers.properties
  mkdir -p examples/project-file
  echo 'seed: ../../shop.yaml' > examples/project-file/samsa.config.yaml
  echo 'alice=secret' > users.properties
  printf 'key,value\na,tea\n' > orders.csv
  echo '{"value": "tea"}' > orders.jsonl
  echo '0000000c 0012 0000 00000001 0002 6d65' > frame.txt
  echo '{"type":"record","name":"Order","fields":[{"name":"id","type":"string","default":""}]}' > order.avsc
  sed 's/}]/},{"name":"total","type":"double","default":0}]/' order.avsc > order2.avsc
  echo '{"type":"record","name":"Id","fields":[{"name":"id","type":"int"}]}' > id.avsc
  echo 'syntax = "proto3"; message Id { int32 id = 1; }' > id.proto
  echo 'syntax = "proto3"; message Money { int64 cents = 1; }' > protos/money.proto
  echo '{"id":"a","at":1700000000}' > events.jsonl
  echo 'ada|home' > visits.txt
  echo '{"items":[{"id":1}]}' > cart.json
  echo 'syntax = "proto3"; import "money.proto"; message Order { Money total = 1; }' > order.proto
  cat > shop.yaml << END
topics:
  orders: { records: [$(printf '{ key: a, value: { total: %s } }, ' {95..114})] }
  jobs: { records: [$(printf '{ value: %s }, ' {1..15})] }
  payments: { partitions: 3 }
groups: { billing: { offsets: { orders: 0 } } }
shareGroups: { workers: { offsets: { jobs: 0 } } }
END
  node_config 1 localhost controller.quorum.voters=1@localhost:9093 > server.properties
  cp ~/files/* .
}

# node_config ID HOST SETTING...
node_config() {
  printf '%s\n' process.roles=broker,controller "node.id=$1" controller.listener.names=CONTROLLER \
    "listeners=PLAINTEXT://$2:9092,CONTROLLER://$2:9093" "log.dirs=data-$1" "${@:3}"
}

# Replaces the current setup, unless it is the requested one.
use() {
  [ "$setup" != "$*" ] || return 0
  reset
  "$@"
  setup=$*
}

broker() { serve '^samsa is ready' "samsa start ${*@Q}"; }
client() { serve '^ready' "node '$ROOT/test/docs/commands/clients.ts' $*"; }
cluster_id() { sed -n 's/^cluster.id=//p' "$1/meta.properties"; }

# Starts a broker, unless the example has started one.
any_broker() {
  ! ss -Htln 'sport = 9092' | grep -q . || return 0
  if [[ $example == *'topics create orders'* ]]; then use broker; else use broker --seed shop.yaml; fi
}

# Starts a broker with the control API, unless the example has started one.
test_broker() {
  export SAMSA_CONTROL_URL=http://127.0.0.1:9644
  ss -Htln 'sport = 9644' | grep -q . ||
    use broker --memory --control-port 9644 --profile test --seed shop.yaml "$@"
}

secure_broker() {
  broker "$@"
  for name in client admin alice; do cp samsa-data/client.properties $name.properties; done
}

keystore_broker() {
  mkdir -p /etc/kafka
  keytool -genkeypair -keyalg EC -dname CN=localhost -storepass changeit -keystore /etc/kafka/kafka.keystore.jks
  broker --set listeners=PLAINTEXT://localhost:9092,SSL://localhost:9093 \
    --set ssl.keystore.location=/etc/kafka/kafka.keystore.jks --set ssl.keystore.password=changeit
}

registry_broker() {
  broker --schema-registry --seed shop.yaml
  samsa schemas register orders-value order.avsc
  samsa schemas register orders-value order2.avsc
  samsa schemas register orders-key id.avsc
}

# Creates a repository whose schemas have changed since origin/main.
pull_request() {
  mkdir -p schemas
  cp order.avsc schemas
  git init --quiet
  git add schemas
  git -c user.name=test -c user.email=test@example.com commit --quiet --message schemas
  git update-ref refs/remotes/origin/main HEAD
  cp order2.avsc schemas/order.avsc
}

start_node() {
  serve . "echo \$BASHPID > node$1.pid; exec samsa start --config node$1.properties --cluster-id $CLUSTER"
}
await_exit() { retry "! kill -0 $(cat "node$1.pid")"; }
await_nodes() { retry "[ \$(samsa brokers --bootstrap node1:9092 | grep -c 'yes$') = 3 ]"; }
await_observer() {
  retry "samsa tool kafka-metadata-quorum --bootstrap-server $1:9092 describe --status | grep 'Observers.*\"id\": 2'"
}

# three_nodes static|dynamic
three_nodes() {
  local voters=1@node1:9093:T7xWdJQ8QyOS4Lr0iFvB3A,2@node2:9093:$LOST_DIRECTORY,3@node3:9093:k3mB0v2RQn6sU9aYcXz1Ew
  local quorum=controller.quorum.voters=1@node1:9093,2@node2:9093,3@node3:9093
  [ "$1" = static ] || quorum=controller.quorum.bootstrap.servers=node1:9093,node2:9093,node3:9093
  for node in 1 2 3; do
    node_config $node node$node $quorum > node$node.properties
    [ "$1" = static ] || samsa format -c node$node.properties -t $CLUSTER -I $voters
    start_node $node
  done
  await_nodes
  samsa topics create orders --replicas 3 --bootstrap node1:9092
}

write_dynamic_configs() {
  node_config 1 localhost controller.quorum.bootstrap.servers=localhost:9093 > server.properties
  node_config 2 node2 controller.quorum.bootstrap.servers=localhost:9093 > second.properties
}

voter_and_observer() {
  write_dynamic_configs
  samsa format --standalone -c server.properties -t $CLUSTER
  broker server.properties
  samsa format --no-initial-controllers -c second.properties -t $CLUSTER
  broker second.properties
  await_observer localhost
}

# The user's programs have a bug, so an exploration ends at its first finding, with exit code 1.
write_programs() {
  local test="node '$ROOT/test/docs/commands/fragile-test.ts'"
  expected=1
  # A client that gives up immediately keeps a complete exploration short, and makes it inconclusive.
  [[ $1 != *--keep-going* ]] || { test+=' --no-retries'; expected=3; }
  [ -e service.js ] || cp ~/files/* .
  mkdir -p ~/bin
  PATH=~/bin:$PATH
  [[ $1 != *service.js* ]] || test='node check.js'
  printf '#!/bin/sh\nexec %s\n' "$test" | tee check ~/bin/go > ~/bin/pytest
  if [[ $1 == *./service* ]]; then
    printf '#!/bin/sh\nsamsa seed seed.yaml && exec node check.js\n' > check
    printf '#!/bin/sh\nsamsa wait messages orders 3 --timeout 1m && exec node service.js\n' > service
    chmod +x service
  fi
  chmod +x check ~/bin/*
}

# The user's test suites pass if they reach the broker.
write_suites() {
  mkdir -p ~/bin
  PATH=~/bin:$PATH
  printf '#!/bin/sh\nexec samsa topics --bootstrap "$KAFKA_BOOTSTRAP_SERVERS"\n' | tee ~/bin/cargo > ~/bin/make
  chmod +x ~/bin/*
}

zsh_with_completion() { zsh -ec "autoload compinit; compinit -u; $1"; }

prepare() {
  # The only changes to a command.
  command=${command//HOST:PORT/localhost:9092}
  command=${command//--host HOST/--host node1}
  command=${command//-port N/-port 9080}
  command=${command//-port PORT/-port 19092}
  command=${command//BYTES/0000000c001200000000000100026d65}
  command=${command//reset GROUP/reset billing}
  [[ $1 != *CLUSTER_ID* ]] || command=${command//CLUSTER_ID/$(cluster_id samsa-data)}
  prepare_brokers "$1"
  prepare_state "$1"
}

prepare_brokers() {
  case $1 in
    'samsa start'*node2.properties*CLUSTER_ID) mount -t tmpfs tmpfs /var/lib ;;
    'samsa start'*node2.properties) await_exit 2 ;;
    'samsa start'* | 'samsa up') reset ;;
    'samsa init --from'*) use registry_broker ;;
    'samsa init'*) ;;
    'samsa format'*) reset; write_dynamic_configs ;;
    'samsa exec'*) reset; write_suites ;;
    'samsa explore'*) reset; write_programs "$1" ;;
    'samsa decode'*samsa-data*) any_broker ;;
    *'completion zsh'*) shell=zsh_with_completion ;;
    *'completion fish'*) shell='fish -c' ;;
    'samsa '@(--*|decode*|lab*|playground*|tool|up*|down|status|stop*|logs*|*--help)) ;;
    *node1:9092*kraft.version=1)
      use three_nodes static
      # The voters report their supported versions shortly after the election.
      for _ in {1..100}; do
        samsa tool kafka-features --bootstrap-server node1:9092 upgrade --feature kraft.version=1 --dry-run && break
      done
      ;;
    *node1:9092*) use three_nodes dynamic ;;
    'samsa tool kafka-metadata-quorum'*) use voter_and_observer ;;
    *:9093*--upstream-tls*)
      use broker --port 9093 --tls --tls-host kafka.example.com
      export NODE_EXTRA_CA_CERTS=$PWD/samsa-data/ca.pem
      ;;
    *:9093*client.properties*)
      use secure_broker --port 9093 --tls --user alice --tls-host={kafka1,kafka.test,{kafka,broker}.example.com} ;;
    kafka-acls.sh* | 'samsa acls'*)
      use secure_broker --user admin --set super.users=User:admin \
        --set authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      ;;
    kafka-delegation-tokens.sh*) use secure_broker --user alice --set delegation.token.secret.key=secret ;;
    *ssl.keystore.location*) use keystore_broker ;;
    *localhost:9094*) use broker --port 9094 ;;
    'samsa topics create'*--replicas*) use broker --brokers 3 ;;
    'samsa brokers '@(empty|remove)*) test_broker --brokers 5; unset SAMSA_CONTROL_URL ;;
    'samsa cluster info') any_broker ;;
    'samsa cluster'*) test_broker --brokers 3 ;;
    'samsa wait '@(in-sync|leader)*) use test_broker --brokers 3 ;;
    'samsa clock'*) test_broker --clock virtual ;;
    'samsa '@(wait|faults|journal|seed|reset|snapshot|health|metrics|advertise|restart)*) test_broker ;;
    'samsa groups '@(records|expire-locks)*) test_broker ;;
    'samsa '@(records|produce|clone)*@(localhost:8081|-subject\ orders)* | 'samsa schemas '@(versions|show|check)\ orders*) use registry_broker ;;
    'samsa tap'*) reset; use broker ;;
    samsa* | kafka-*) if [[ $command == *localhost:9192* ]]; then use broker --port 9192; else any_broker; fi ;;
  esac
}

prepare_state() {
  case $1 in
    'cat join.properties'*) cp samsa-data/join.properties . ;;
    *'describe --replication')
      # The example replaces the disk of node 2.
      reset; use three_nodes dynamic
      kill "$(cat node2.pid)"; await_exit 2
      rm -r data-2
      start_node 2; await_nodes; await_observer node1
      ;;
    'samsa brokers remove 1') samsa cluster stop 1 --control 9644 ;;
    'samsa wait leader'*'--not 1') samsa cluster stop 1 ;;
    'samsa schemas check --against'*) pull_request ;;
    'samsa schemas register'*money:1*)
      samsa schemas register money protos/money.proto
      curl -fsS -X PUT localhost:8081/config/orders-value --json '{"compatibility": "NONE"}'
      ;;
    'samsa groups offsets billing') samsa groups describe billing || samsa groups commit billing orders=0 ;;
    'samsa groups describe word-count') samsa groups commit word-count lines=0 ;;
    'samsa reset') samsa produce orders unseeded ;;
    'samsa transactions fence'*) client transaction ;;
    'samsa wait group billing --members 2'*) client consumers billing-1 billing-2 ;;
    'samsa faults rebalance'*) client consumers worker-1 ;;
    'samsa faults '@(evict|redeliver)*)
      samsa wait assignment billing --timeout 1m
      # The broker generates this placeholder's value.
      command=${command//MEMBER_ID/$(samsa groups describe billing --json | jq -r '.members[0].memberId')}
      ;;
    'samsa wait share-records'* | 'samsa groups records'*) client share-consumer ;;
    'samsa wait request Produce'*)
      client requests
      samsa faults add error:Produce:NOT_LEADER_OR_FOLLOWER,times=2
      client producer
      ;;
  esac
}

# Health checks for Kafka before 3.0 find the broker through ZooKeeper. In the broker's own container, its
# variables give the address instead.

# Prints the address of the first PLAINTEXT listener.
local_broker() {
  local listeners=${KAFKA_LISTENERS:-${KAFKA_CFG_LISTENERS:-}} listener name
  local advertised=${KAFKA_ADVERTISED_LISTENERS:-${KAFKA_CFG_ADVERTISED_LISTENERS:-}}
  local protocols=${KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:-${KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP:-}}
  if [[ -z $listeners ]]; then
    for listener in ${advertised//,/ }; do listeners+=" ${listener%%:*}://:${listener##*:}"; done
  fi
  listeners=${listeners:-PLAINTEXT://:${KAFKA_PORT:-9092}}
  for listener in ${listeners//,/ }; do
    name=${listener%%:*}
    [[ ,${protocols:-PLAINTEXT:PLAINTEXT}, =~ ,\ *$name:PLAINTEXT\ *, ]] || continue
    listener=${listener/\/\/:/\/\/localhost:}
    listener=${listener/\/\/0.0.0.0:/\/\/localhost:}
    echo "${listener#*//}"
    return
  done
}

# replace_zookeeper_option OPTION ARGUMENT... sets `arguments`, with OPTION and the broker in place of ZooKeeper.
replace_zookeeper_option() {
  local option=$1 broker=
  shift
  if [[ ${KAFKA_ZOOKEEPER_CONNECT:-${KAFKA_CFG_ZOOKEEPER_CONNECT:-}} ]]; then broker=$(local_broker); fi
  arguments=()
  while (($# > 0)); do
    case ${broker:+$1} in
      --zookeeper | -z) arguments+=("$option" "$broker") && shift ;;
      --zookeeper=*) arguments+=("$option" "$broker") ;;
      *) arguments+=("$1") ;;
    esac
    shift || break
  done
}

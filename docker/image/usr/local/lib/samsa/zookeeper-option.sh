# Scripts for Kafka before 3.0 find the broker through ZooKeeper. In the broker's own container, its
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

# Init containers often set KAFKA_ZOOKEEPER_CONNECT to a dummy value, but have no listeners.
is_broker_container() {
  [[ ${KAFKA_ZOOKEEPER_CONNECT-}${KAFKA_CFG_ZOOKEEPER_CONNECT-} ]] &&
    [[ "${!KAFKA_@} ${!HOSTNAME_@} ${!ALLOW_@}" =~ LISTENER|ADVERTISED|HOSTNAME_COMMAND ]]
}

is_broker_running() { pgrep -f '^kafka\.Kafka ' >/dev/null; }

# replace_zookeeper_option OPTION ARGUMENT... sets `arguments`, with OPTION and the broker in place of ZooKeeper.
replace_zookeeper_option() {
  local option=$1 broker=
  shift
  arguments=()
  while (($# > 0)); do
    case $1 in
      --authorizer | --authorizer=*) [[ $1 == *=* ]] || shift ;;
      --zookeeper | -z | --zookeeper=* | --authorizer-properties | --authorizer-properties=*)
        if is_broker_container; then broker=$(local_broker); fi
        if [[ -z $broker ]]; then
          echo "${0##*/}: samsa does not use ZooKeeper. Replace ${1%%=*} with $option and the broker's address," \
            "and run this command after the broker has started." >&2
          exit 1
        fi
        arguments+=("$option" "$broker")
        [[ $1 == *=* ]] || shift
        ;;
      *) arguments+=("$1") ;;
    esac
    shift || break
  done
}

# explain_scram_users USERS prints the variable that replaces `kafka-configs --zookeeper`, without the passwords.
explain_scram_users() {
  local value
  value=$(sed -E 's/(\[name=[^,]*),.*/\1,password=PASSWORD]/' <<<"$1" | paste -sd ';')
  echo "${0##*/}: samsa does not use ZooKeeper. In a running cluster, use --bootstrap-server instead. If the user must" \
    "exist before the brokers start, remove this command, and set SAMSA_SCRAM_USERS='$value' on every broker, with" \
    "the real password. Append other users after a semicolon. That variable applies only to empty volumes."
}

# scram_users ARGUMENT... converts the arguments of `kafka-configs --zookeeper` to one --add-scram value per
# line. It fails unless they only add SCRAM credentials.
scram_users() {
  local argument previous= user= configs= has_zookeeper= users=
  for argument in "$@"; do
    case $argument in --zookeeper | --zookeeper=*) has_zookeeper=1 ;; esac
    case $argument in --*=*) previous=${argument%%=*} argument=${argument#*=} ;; esac
    case $previous in
      --entity-name | --user) user=$argument ;;
      --add-config) configs=$argument ;;
    esac
    previous=$argument
  done
  while [[ $configs =~ ^(SCRAM-SHA-[0-9]+)=\[([^]]*)\],?(.*)$ ]]; do
    users+="${BASH_REMATCH[1]}=[name=$user,${BASH_REMATCH[2]}]"$'\n'
    configs=${BASH_REMATCH[3]}
  done
  [[ $has_zookeeper && $user && $users && -z $configs ]] && printf %s "$users"
}

# Bitnami's and wurstmeister's images compute some variables with shell commands from the environment.

# from_command COMMAND_VARIABLE VARIABLE sets VARIABLE to the command's output, unless it has a value.
from_command() {
  local command=${!1-} output
  unset "$1"
  [[ $command && -z ${!2-} ]] || return 0
  output=$(bash -c "$command") || true
  if [[ $output ]]; then export "$2=$output"; else
    echo "$1 printed nothing; it may use a program that this image lacks. Set $2 instead" >&2
  fi
}

# expand_placeholder COMMAND_VARIABLE replaces _{COMMAND_VARIABLE} in the variables with the command's output.
expand_placeholder() {
  local name output=
  for name in "${!KAFKA_@}"; do
    [[ ${!name} == *"_{$1}"* ]] || continue
    output=${output:-$(bash -c "${!1-}")} || true
    if [[ -z $output ]]; then
      echo "$1 printed nothing; it may use a program that this image lacks. Replace _{$1} in $name" >&2
      exit 1
    fi
    export "$name=${!name//"_{$1}"/"$output"}"
  done
}

from_command KAFKA_NODE_ID_COMMAND KAFKA_NODE_ID
from_command KAFKA_BROKER_ID_COMMAND KAFKA_BROKER_ID
from_command BROKER_ID_COMMAND KAFKA_BROKER_ID
from_command KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND KAFKA_CONTROLLER_QUORUM_VOTERS
from_command RACK_COMMAND KAFKA_BROKER_RACK
expand_placeholder HOSTNAME_COMMAND
expand_placeholder PORT_COMMAND
if [[ -z ${KAFKA_LISTENERS-} ]]; then from_command HOSTNAME_COMMAND KAFKA_ADVERTISED_HOST_NAME; fi

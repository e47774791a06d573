import { LOG_LEVELS } from './arguments.js'
import {
  DEFAULT_ADDRESS,
  DEFAULT_HOST,
  DEFAULT_PORT,
  DEFAULT_REGISTRY_PORT,
} from './default-address.js'

/** What `samsa --help` prints. */
export const HELP = `samsa: a Kafka broker that starts in a blink

Usage: samsa [start] [options] [FILE]

  --port N           listen on this port (${DEFAULT_PORT}; 0 lets the system choose one)
  --host NAME        listen at this name or address of the machine, where others reach it (${DEFAULT_HOST})
  --controller-port N
                     open this port for other nodes to join the cluster; with --tls or --user, they
                     must authenticate with the generated join.properties
  --brokers N        run so many brokers as one cluster, on this port and the next ones
  --processes        with --brokers: have each be a process of its own, to use more cores
  --data-dir DIR     keep the data there (./samsa-data); made and formatted if it isn't there
  --memory           keep the data in memory, and nothing of it once stopped
  --config FILE      take the configuration from Kafka's server.properties; FILE may stand alone
  --container        take it from KAFKA_* variables, and listen on all interfaces, as apache/kafka's
                     image does
  --cluster-id ID    format a new data directory for this cluster
  --tls              have clients come by TLS, with a certificate that is made for it
  --tls-host NAME    add a host name or IP address to the generated certificate (repeatable)
  --user NAME[:PASSWORD]
                     let only users in who log in; may be given several times. Without a password, one
                     is made, so that nobody sees it in the list of processes
  --users FILE       let those in whose names and passwords this properties file has
  --add-scram USER   have a new cluster begin with a user, as kafka-storage does:
                     SCRAM-SHA-256=[name=alice,password=secret]; may be given several times
  --set KEY=VALUE    set one configuration, by Kafka's name; may be given several times
  --console-port N   have the console, which shows what goes on in a browser, on this port of localhost
                     (one that is free)
  --no-console       have none
  --schema-registry[=PORT]
                     have a schema registry, which clients of Confluent's can use, on this port of
                     localhost (${DEFAULT_REGISTRY_PORT}; 0: one that is free)
  --docker-port N    let containers on this machine use it, at host.docker.internal:N
  --background       run on when this command ends; samsa status, logs and stop are for it
  --exit-with-parent
                     stop when the process that has started it is gone
  --log-level LEVEL  ${LOG_LEVELS.join(', ')} (info; on a terminal warn)
  --version          print the version
  --help             print this

For tests:

  --control-port N   open the HTTP control API on this port of localhost (0: one that is free), which
                     the commands below use
  --control-token TOKEN
                     require this token for the control API, which bypasses users and ACLs (default:
                     SAMSA_CONTROL_TOKEN, which keeps it out of the process list)
  --profile NAME     kafka (the default): configured as Kafka ships it; test: so that
                     nobody waits for what only matters in production
  --seed FILE        begin with what this says: YAML, JSON, JSONL or CSV; may be given several times;
                     what a data directory has from before stays as it is
  --fault FAULT      have something go wrong: JSON, or kind:arguments,name=value, as
                     error:Produce:NOT_LEADER_OR_FOLLOWER,topic=orders,times=2; may be given several
                     times
  --clock virtual    have time stand still for sessions, transactions and retention, until
                     samsa clock advance moves it
  --as-version 2.8   have the API versions of that release of Apache Kafka

Without --config, samsa runs with what Kafka ships for a single node: on localhost, with one replica
of everything. Ctrl-C stops it.

Commands for any Kafka, by default that at ${DEFAULT_ADDRESS} (or say --bootstrap HOST:PORT); samsa
COMMAND --help tells more:

  samsa topics       list, describe, create, change and delete topics
  samsa records      show the records of a topic, also as they come, or produce some
  samsa groups       list and describe groups, show and set what they have committed
  samsa configs      show and set configurations of topics, brokers and groups
  samsa brokers      list the brokers
  samsa transactions list transactional ids, fence their producers

samsa console opens the console of a broker on this machine in the browser.
samsa lab lists small experiments that show how Kafka works, and runs them.
samsa decode explains Kafka's bytes: frames, captures, and the files of a broker.
samsa tap stands between clients and another Kafka, and shows what they say to each other.
samsa format makes data directories ready for clusters of several nodes, and for Apache Kafka.
samsa tool does what Apache Kafka's tools do, such as kafka-metadata-quorum, without Java.

samsa completion bash (or zsh, fish) prints what has the shell complete all this.

Commands for a broker that was started with --background:

  samsa status       list them
  samsa logs         print what it has logged
  samsa stop         stop it

Commands for a broker that was started with --control-port N (say --control N, or have the URL in
SAMSA_CONTROL_URL, which those above then use, too):

  samsa wait         wait until the broker is ready, or for messages, groups, commits, requests
  samsa faults       list, make and stop faults
  samsa journal      list what was asked and answered
  samsa clock        show the time, move a virtual clock on
  samsa seed         bring about what a file says
  samsa reset        go back to what the seeds brought
  samsa snapshot     remember what there is, and go back to it
  samsa health       show where clients can use the broker
  samsa metrics      print the metrics in Prometheus's text format
  samsa cluster      stop, start and cut off brokers of a cluster (--brokers)
  samsa advertise    tell clients to come to another address
  samsa restart      stop the broker and start it again`

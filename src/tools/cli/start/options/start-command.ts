import {
  DEFAULT_HOST,
  DEFAULT_PORT,
  DEFAULT_REGISTRY_PORT,
} from '../../discovery/default-address.ts'
import {
  type CommandDefinition,
  HELP_OPTION,
  type Options,
  type ParsedArguments,
} from '../../parsing/parser.ts'
import { LOG_LEVELS } from '../../terminal/log-levels.ts'
import { DECLARED_FLAGS } from './declared-flags.ts'

export const START_FLAGS = {
  project: {
    value: 'FILE',
    help: 'Read options and seeds from this project file (default: ./samsa.config.yaml, if it exists)',
  },
  'no-project': { help: 'Ignore the project file' },
  port: {
    short: 'p',
    value: 'N',
    help: `Listen for clients on this port; 0 picks a free one, which the data directory remembers (default: ${DEFAULT_PORT})`,
  },
  host: {
    value: 'NAME',
    help: `Listen on and advertise this host; 0.0.0.0 and :: listen on all interfaces (default: ${DEFAULT_HOST})`,
  },
  'controller-port': {
    value: 'N',
    help: 'Let other nodes join on this port; with --tls or --user, they need the generated join.properties',
  },
  brokers: { value: 'N', help: 'Run a cluster of N brokers on consecutive ports' },
  'broker-ports': {
    value: 'N,N',
    help: 'With --brokers, give each broker its own port instead of --port; 0 picks a free one',
  },
  processes: {
    help: 'With --brokers, run each broker in its own process, without security, the schema registry or test features',
  },
  'data-dir': {
    value: 'DIR',
    help: 'Store data here, formatting it if new (default: ./samsa-data)',
  },
  'accept-data-loss': { help: 'Let a stricter retention or cleanup policy delete stored records' },
  memory: { help: 'Store data in memory and discard it on exit' },
  config: { value: 'FILE', help: 'Read settings from a Kafka server.properties file' },
  set: { value: 'KEY=VALUE', multiple: true, help: 'Override a Kafka broker setting' },
  container: {
    help: 'Read settings from KAFKA_* variables and listen on all interfaces, like the apache/kafka image',
  },
  'cluster-id': { value: 'ID', help: 'Format a new data directory with this cluster ID' },
  tls: { help: 'Enable TLS with a generated certificate' },
  'tls-host': {
    value: 'NAME',
    multiple: true,
    help: 'Add a host name or IP address to the certificate',
  },
  user: {
    value: 'NAME[:PASSWORD]',
    multiple: true,
    help: 'Require SASL authentication and add this user; an omitted password is generated, which keeps it out of the process list',
  },
  users: {
    value: 'FILE',
    help: 'Require SASL authentication and add users from a properties file',
  },
  'iam-user': {
    value: 'KEY_ID:SECRET',
    multiple: true,
    help: 'Require SASL authentication and accept Amazon MSK IAM logins with this made-up access key',
  },
  'add-scram': {
    value: 'USER',
    multiple: true,
    help: 'Add a SCRAM user to a new cluster, for example SCRAM-SHA-256=[name=alice,password=secret]',
  },
  'console-port': {
    value: 'N',
    help: 'Serve the web console and the control API on this port (default: a free port)',
  },
  'no-console': { help: 'Disable the web console and, without --control-port, the control API' },
  'schema-registry': {
    value: 'PORT',
    preset: DEFAULT_REGISTRY_PORT,
    help: `Run a Confluent-compatible schema registry; 0 picks a free port (default: ${DEFAULT_REGISTRY_PORT})`,
  },
  'docker-port': { value: 'N', help: 'Accept local containers at host.docker.internal:N' },
  background: { help: 'Run in the background; see samsa status, logs and stop' },
  json: { help: 'Print one line of JSON with the addresses, or with the error' },
  'exit-with-parent': { help: 'Stop when the parent process exits' },
  'log-level': {
    value: 'LEVEL',
    choices: LOG_LEVELS,
    help: `Set the log level: ${LOG_LEVELS.join(', ')} (default: info, or warn on a terminal)`,
  },
  ...DECLARED_FLAGS,
  seed: {
    value: 'FILE',
    multiple: true,
    help: 'Load topics, records and offsets from YAML, JSON, JSONL, CSV or a clone, keeping existing data',
  },
  fault: {
    value: 'FAULT',
    multiple: true,
    help: 'Inject a fault, given as JSON or like error:Produce:NOT_LEADER_OR_FOLLOWER,topic=orders,times=2',
  },
  version: { short: 'v', help: 'Print the version' },
} satisfies Options

const LAST_HEADING = 'Other:'

/** The flags in the order of the help. A flag that is missing here is listed among the everyday ones. */
const HEADINGS: Readonly<Record<string, readonly string[]>> = {
  'Options:': ['port', 'data-dir', 'memory', 'seed', 'schema-registry', 'set', 'background'],
  'Configuration:': [
    'project',
    'no-project',
    'profile',
    'config',
    'as-version',
    'container',
    'accept-data-loss',
    'log-level',
  ],
  'Network:': ['host', 'docker-port', 'console-port', 'no-console'],
  'Security:': ['tls', 'tls-host', 'user', 'users', 'iam-user', 'add-scram', 'control-token'],
  'Clusters:': ['brokers', 'broker-ports', 'processes', 'controller-port', 'cluster-id'],
  'Tests and scripts:': [
    'control-port',
    'fault',
    'clock',
    'fail-on-warnings',
    'json',
    'exit-with-parent',
  ],
  [LAST_HEADING]: ['version'],
}

const GROUPED_FLAGS: Options = Object.fromEntries(
  Object.entries(HEADINGS).flatMap(([heading, names]) =>
    names.map((name) => [name, { ...(START_FLAGS as Options)[name]!, heading }]),
  ),
)

export type StartFlags = ParsedArguments<typeof START_FLAGS>

export const START: CommandDefinition = {
  name: 'start',
  forms: [
    {
      words: 'start',
      args: ['[FILE]'],
      help: 'Start a broker. FILE is the same as --config FILE. Without it, the profile is fast: consumers do not wait, and records and offsets do not expire. Press Ctrl-C to stop.',
      // The first spread sets the order, and the last one the headings.
      options: { ...GROUPED_FLAGS, ...START_FLAGS, ...GROUPED_FLAGS },
    },
  ],
  common: { help: { ...HELP_OPTION.help!, heading: LAST_HEADING } },
}

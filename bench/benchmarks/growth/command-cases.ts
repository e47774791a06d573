import { randomUUID } from 'node:crypto'
import {
  ALL,
  type Axis,
  type Case,
  type CaseOptions,
  CHANGES,
  CLUSTER,
  type FromFixture,
  GROUPS,
  LIVE,
  METADATA,
  ONE_TOPIC,
  PARTITIONS,
  RECORDS,
  resolve,
  type Step,
  TOPICS,
  WITH_JOURNAL,
} from './case.ts'

/** @param args separated by spaces. They can end with `< FILE`. */
function command(
  words: string,
  args: FromFixture<string>,
  axes: readonly Axis[],
  options: CaseOptions = {},
): Case {
  const run: Step = (fixture) => {
    const [line, stdinFile] = `${words} ${resolve(args, fixture)}`.split(' < ')
    return fixture.samsa(line!.trim().split(/ +/), stdinFile)
  }
  return { entry: `samsa ${words}`, axes, run, ...options }
}

/** Like {@link command}, for one of several cases. Its arguments are part of its name. */
const variant = (words: string, args: string, axes: readonly Axis[], options?: CaseOptions): Case =>
  command(words, args, axes, { variant: args, ...options })

const takeSnapshot: Step = ({ send }) => send('POST /snapshots')

const completion: Case = {
  entry: 'samsa completion',
  axes: METADATA,
  run: ({ samsa }) => samsa(['completion', 'line', 'samsa topics describe to']),
}

const topicCases = [
  command('topics', '', METADATA),
  command('topics describe', 'events --clients', [...PARTITIONS, ...GROUPS]),
  command('topics create', (f) => `new -p ${f.partitions.length}`, PARTITIONS, CHANGES),
  command('topics create', (f) => f.topics.map((name) => `new-${name}`).join(' '), TOPICS, CHANGES),
  command('topics alter', 'events --set retention.ms=-1', METADATA, CHANGES),
  command('topics add-partitions', (f) => `events -n ${f.partitions.length}`, PARTITIONS, CHANGES),
  command('topics trim', 'events --before 2', ONE_TOPIC, CHANGES),
  command('topics purge', 'events', ONE_TOPIC, CHANGES),
  command('topics delete', (f) => `events ${f.topics.join(' ')}`, CLUSTER, CHANGES),
  command('configs', 'topic events', METADATA),
  command('configs set', 'topic events retention.ms=-1', METADATA, CHANGES),
  command('init', (f) => `--from ${f.broker.bootstrapServers}`, METADATA, CHANGES),
  completion,
]

const recordCases = [
  variant('records', 'events', ONE_TOPIC),
  variant('records', 'events --all', ONE_TOPIC),
  variant('records', 'events --filter id=7', ONE_TOPIC),
  variant('records', 'events --latest-per-key --all', ONE_TOPIC),
  variant('records', 'topic-* --all', TOPICS),
  variant('consume', 'events --from earliest --exit', ONE_TOPIC),
  variant('consume', 'topic-* --from earliest --exit', TOPICS),
  variant('consume', 'events --from earliest --exit --group new', ONE_TOPIC, CHANGES),
  command('produce', 'empty < events.jsonl', ONE_TOPIC, CHANGES),
  command('resend', 'events --to empty', ONE_TOPIC, CHANGES),
  command('export', 'events', ONE_TOPIC),
  command('clone', () => `clone-${randomUUID()} --topics events`, ONE_TOPIC),
  variant('import', 'empty events.jsonl --key-field id', ONE_TOPIC, CHANGES),
  variant('import', 'empty events.csv', RECORDS, CHANGES),
  variant('import', 'empty events.jsonl --value-subject event', RECORDS, CHANGES),
  command(
    'generate',
    (f) => `empty --value-subject event -n ${f.records.length}`,
    ONE_TOPIC,
    CHANGES,
  ),
  command('decode', '00000000000000000000.log', RECORDS),
  command('schemas', '', TOPICS),
  command('schemas register', 'new event.avsc', TOPICS, CHANGES),
]

const groupCases = [
  command('groups', '', GROUPS),
  variant('groups', '--lag', CLUSTER),
  command('groups describe', 'billing --lag', CLUSTER),
  command('groups offsets', 'group-0', ALL),
  command('groups commit', 'billing events=1', METADATA, CHANGES),
  command('groups reset', 'billing --to earliest', METADATA, CHANGES),
  command('groups reset', 'billing --to 1h', ONE_TOPIC, { ...CHANGES, variant: '--to 1h' }),
  command('groups delete', 'billing', CLUSTER, CHANGES),
  command('groups records', 'workers', ONE_TOPIC),
  command('groups expire-locks', 'workers', PARTITIONS),
]

const clusterCases = [
  command('doctor', '', CLUSTER),
  command('cluster info', '', METADATA),
  command('brokers', '', METADATA),
  command('acls', '', TOPICS),
  command('transactions', '', GROUPS),
]

const controlCases = [
  command('wait messages', (f) => `events ${f.records.length}`, ONE_TOPIC),
  command('wait share-records', 'workers', ONE_TOPIC),
  command('wait group', 'billing', GROUPS),
  command('wait assignment', 'live', METADATA, LIVE),
  command('wait commit', 'billing events', METADATA),
  command('wait processed', 'live', ALL, LIVE),
  command('wait idle', '', CLUSTER, LIVE),
  command('journal', '', METADATA, WITH_JOURNAL),
  command('journal warnings', '', METADATA, WITH_JOURNAL),
  command('metrics', '', CLUSTER),
  command('seed', 'seed.json', ALL, CHANGES),
  command('reset', '', ALL),
  command('snapshot', '', ALL),
  command('snapshot restore', '1', ALL, { prepare: takeSnapshot }),
  command('restart', '', ALL),
]

const tool = (name: string, args: string, axes: readonly Axis[], options?: CaseOptions): Case =>
  variant(`tool kafka-${name}`, args, axes, options)

const toolCases = [
  tool('acls', '--list', TOPICS),
  tool('topics', '--list', TOPICS),
  tool('topics', '--describe', METADATA),
  tool('topics', '--delete --topic topic-.*', TOPICS, CHANGES),
  tool('configs', '--describe --entity-type topics', TOPICS),
  tool('consumer-groups', '--list', GROUPS),
  tool('consumer-groups', '--describe --all-groups', CLUSTER),
  tool('consumer-groups', '--describe --all-groups --state', GROUPS),
  tool(
    'consumer-groups',
    '--reset-offsets --all-groups --all-topics --to-earliest --execute',
    CLUSTER,
    CHANGES,
  ),
  tool('console-producer', '--topic empty < events.jsonl', ONE_TOPIC, CHANGES),
  command(
    'tool kafka-console-consumer',
    (f) => `--topic events --from-beginning --max-messages ${f.records.length}`,
    ONE_TOPIC,
    CHANGES,
  ),
  tool('delete-records', '--offset-json-file deletions.json', PARTITIONS, CHANGES),
  tool('leader-election', '--election-type preferred --all-topic-partitions', METADATA),
  tool('get-offsets', '--time latest', METADATA),
  tool(
    'reassign-partitions',
    '--generate --topics-to-move-json-file topics.json --broker-list 1',
    METADATA,
  ),
]

export const COMMAND_CASES: readonly Case[] = [
  ...topicCases,
  ...recordCases,
  ...groupCases,
  ...clusterCases,
  ...controlCases,
  ...toolCases,
]

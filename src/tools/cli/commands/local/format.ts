import { NodeDisk } from '../../../../env/disk/node-disk.ts'
import { randomUuid, systemRandom } from '../../../../env/random.ts'
import { systemClock } from '../../../../env/time/clock.ts'
import { shellOption } from '../../../../util/shell-quote.ts'
import {
  type CommandContext,
  type CommandForm,
  type CommandOutput,
  withOptions,
} from '../../context/command.ts'
import type { Options } from '../../parsing/parser.ts'
import { UsageError } from '../../parsing/usage.ts'

const OPTIONS = {
  config: {
    short: 'c',
    value: 'FILE',
    help: "The node's server.properties (default: the single node of samsa start)",
  },
  'data-dir': {
    value: 'DIR',
    help: 'Format this directory instead of the configured ones (default: ./samsa-data)',
  },
  set: { value: 'KEY=VALUE', multiple: true, help: 'Override a Kafka broker setting' },
  'cluster-id': {
    short: 't',
    value: 'ID',
    help: 'Cluster ID, the same on all nodes (default: that of an already formatted directory, or a new one, which is printed)',
  },
  standalone: {
    short: 's',
    help: 'Make this controller the only initial voter; others can be added later',
  },
  'initial-controllers': {
    short: 'I',
    value: 'LIST',
    help: 'Initial voters, the same on each controller: ID@HOST:PORT:DIRECTORY-ID,... Generate directory IDs with samsa tool kafka-storage random-uuid',
  },
  'no-initial-controllers': {
    short: 'N',
    help: 'Join the existing quorum at controller.quorum.bootstrap.servers',
  },
  'add-scram': {
    short: 'S',
    value: 'USER',
    multiple: true,
    help: 'Add an initial SCRAM user, for example SCRAM-SHA-256=[name=alice,password=secret]',
  },
  feature: {
    short: 'f',
    value: 'NAME=LEVEL',
    multiple: true,
    help: 'Set an initial feature level, such as group.version=0',
  },
  'release-version': {
    short: 'r',
    value: 'VERSION',
    help: 'Use the feature levels of this Kafka release, 3.3 to 4.4; older releases cannot join (default: 4.3)',
  },
  'ignore-formatted': {
    short: 'g',
    help: 'Skip directories that are already formatted',
  },
} satisfies Options

const QUORUM_MODES = ['standalone', 'initial-controllers', 'no-initial-controllers'] as const

export const formatCommands: readonly CommandForm[] = [
  withOptions({
    words: 'format',
    help: "Format a node's data directories for samsa or Apache Kafka, like kafka-storage format. For a single node, samsa start does this automatically.",
    options: OPTIONS,
    examples: [
      ['samsa format', 'Format ./samsa-data, as samsa start would'],
      [
        'samsa format --standalone --config server.properties',
        'Format the first node; controller.quorum.bootstrap.servers must name its controller',
      ],
      [
        'samsa format --no-initial-controllers --cluster-id ID --config second.properties',
        'Format another node, with the cluster ID that the first one printed',
      ],
      [
        "samsa format --add-scram 'SCRAM-SHA-512=[name=alice,password=secret]'",
        'Add an initial SCRAM user',
      ],
    ],
    run: format,
  }),
]

async function format(call: CommandContext<typeof OPTIONS>): Promise<CommandOutput> {
  const { has, isGiven, value, values, environment } = call
  // Loaded on demand, because other commands do not need them.
  const { nodeStorage } = await import('../../storage/node-storage.ts')
  const { formatStorage } = await import('../../storage/format.ts')
  const { storedClusterId } = await import('../../storage/log-directories.ts')
  const { isUnused, protectDirectory } = await import('../../../embedded/seed/data-protection.ts')
  const modes = QUORUM_MODES.filter(isGiven)
  if (modes.length > 1) throw new UsageError(`--${modes[0]} cannot be used with --${modes[1]}`)
  const node = [
    ...(['config', 'data-dir'] as const).flatMap((name) =>
      isGiven(name) ? [`--${name}`, value(name)!] : [],
    ),
    ...values('set').flatMap((setting) => ['--set', setting]),
  ]
  const disk = new NodeDisk()
  const storage = nodeStorage(node, modes.length > 0, disk, environment)
  const known = value('cluster-id') ?? storedClusterId(disk, storage.directories)
  // With a new ID, the node would form its own cluster and be rejected by the others.
  if (known === undefined && has('no-initial-controllers')) {
    throw new UsageError(
      'a joining node requires --cluster-id; look it up with samsa tool kafka-metadata-quorum --bootstrap-server HOST:PORT describe --status',
    )
  }
  const clusterId = known ?? randomUuid(systemRandom)
  const print = has('json') ? () => {} : call.print
  const created = storage.directories.filter(isUnused)
  formatStorage(
    {
      ...storage,
      clusterId,
      isStandalone: has('standalone'),
      initialControllers: value('initial-controllers'),
      hasNoInitialControllers: has('no-initial-controllers'),
      users: values('add-scram'),
      features: values('feature'),
      release: value('release-version'),
      ignoresFormatted: has('ignore-formatted'),
    },
    { disk, random: systemRandom, nowMs: systemClock.now(), print },
  )
  for (const path of created) protectDirectory(path, isGiven('add-scram'))
  const others =
    modes.length > 0 ? ` Format its other nodes with ${shellOption('--cluster-id', clusterId)}` : ''
  const lines = known === undefined ? [`The cluster's id is ${clusterId}.${others}`] : []
  return { json: { clusterId, directories: storage.directories }, lines }
}

import type { RequestClient } from '../../../client/node-client.ts'
import { systemClock } from '../../../env/time/clock.ts'
import { NO_DIRECTORY_ID } from '../../../raft/voter-set.ts'
import { type DescribedQuorum, describeQuorum, type Quorum } from '../../admin/quorum.ts'
import { describeCluster } from '../../cluster-client/describe-cluster.ts'
import { ToolError } from './options.ts'
import {
  addController,
  endpointText,
  removeController,
  requireControllerFile,
} from './quorum-changes.ts'
import type { Argument } from './syntax.ts'
import { connectionOptions } from './syntax.ts'
import type { Tool, ToolCall } from './tool.ts'

const TITLES = [
  'NodeId',
  'DirectoryId',
  'LogEndOffset',
  'Lag',
  'LastFetchTimestamp',
  'LastCaughtUpTimestamp',
  'Status',
]
/** Width of the longest title, including its colon. */
const TITLE_WIDTH = 24

const DRY_RUN: Argument = {
  names: ['--dry-run'],
  isFlag: true,
  help: 'Show the change without applying it',
}

type Replica = Quorum['currentVoters'][number]

/** `kafka-metadata-quorum.sh` */
export const metadataQuorumTool: Tool = {
  options: {
    common: connectionOptions(true),
    commands: {
      describe: {
        help: 'Describe the metadata quorum and its replication',
        options: [
          { names: ['--status'], isFlag: true, help: 'Show a summary of the quorum' },
          { names: ['--replication'], isFlag: true, help: 'Show each replica' },
          {
            names: ['--human-readable'],
            isFlag: true,
            help: 'Show relative times instead of timestamps',
          },
        ],
      },
      'add-controller': {
        help: 'Add a voter; pass its server.properties as --command-config',
        options: [DRY_RUN],
      },
      'remove-controller': {
        help: 'Remove a voter',
        options: [
          { names: ['--controller-id', '-i'], isRequired: true, help: 'Node ID of the controller' },
          {
            names: ['--controller-directory-id', '-d'],
            isRequired: true,
            help: 'ID of its metadata directory, as shown by describe',
          },
          DRY_RUN,
        ],
      },
    },
  },
  validate(options) {
    if (options.args[0] === 'add-controller') requireControllerFile(options)
  },
  async run(call) {
    const [command] = call.options.args
    if (command === 'add-controller') await addController(call)
    else if (command === 'remove-controller') await removeController(call)
    else await describe(call)
  },
}

async function describe(call: ToolCall): Promise<void> {
  const { options, print } = call
  const [isStatus, isReplication] = [options.has('status'), options.has('replication')]
  if (isStatus && isReplication) {
    throw new ToolError(
      'Only one of --status or --replication should be specified with describe sub-command',
    )
  }
  if (!isStatus && !isReplication) {
    throw new ToolError(
      'One of --status or --replication must be specified with describe sub-command',
    )
  }
  const isHumanReadable = options.has('human-readable')
  if (isStatus && isHumanReadable) {
    throw new ToolError('The option --human-readable is only supported along with --replication')
  }
  const client = await call.client()
  const found = await describeQuorum(client)
  const lines = isStatus
    ? status(found, await clusterIdOf(client, options.has('bootstrap-controller')))
    : replication(found.quorum, isHumanReadable)
  for (const line of lines) print(line)
}

async function clusterIdOf(client: RequestClient, isController: boolean): Promise<string> {
  const { clusterId } = await describeCluster(client, { isController })
  return clusterId
}

function status({ quorum, nodes }: DescribedQuorum, clusterId: string): readonly string[] {
  const { leaderId, leaderEpoch, highWatermark, currentVoters, observers } = quorum
  const leader = leaderOf(quorum)
  const last = currentVoters.reduce((a, b) => (b.logEndOffset < a.logEndOffset ? b : a))
  const lagMs = last === leader ? 0 : lagOf(leader, last)
  const listed = (replicas: readonly Replica[]) =>
    `[${replicas.map((replica) => replicaText(replica, nodes)).join(', ')}]`
  return Object.entries({
    ClusterId: clusterId,
    LeaderId: leaderId,
    LeaderEpoch: leaderEpoch,
    HighWatermark: highWatermark,
    MaxFollowerLag: leader.logEndOffset - last.logEndOffset,
    MaxFollowerLagTimeMs: lagMs,
    CurrentVoters: listed(currentVoters),
    CurrentObservers: listed(observers),
  }).map(([title, value]) => `${title}:`.padEnd(TITLE_WIDTH) + value)
}

function lagOf(leader: Replica, last: Replica): bigint | number {
  const isKnown = leader.lastCaughtUpTimestamp >= 0 && last.lastCaughtUpTimestamp >= 0
  return isKnown ? leader.lastCaughtUpTimestamp - last.lastCaughtUpTimestamp : -1
}

function leaderOf({ leaderId, currentVoters }: Quorum): Replica {
  const leader = currentVoters.find(({ replicaId }) => replicaId === leaderId)
  if (leader === undefined) throw new ToolError('No value present')
  return leader
}

function replicaText(
  { replicaId, replicaDirectoryId: directoryId }: Replica,
  nodes: DescribedQuorum['nodes'],
): string {
  const listeners = nodes.find(({ nodeId }) => nodeId === replicaId)?.listeners ?? []
  const endpoints = listeners.map((each) => `"${endpointText(each)}"`).join(', ')
  const fields = [
    `"id": ${replicaId}`,
    ...(directoryId === NO_DIRECTORY_ID ? [] : [`"directoryId": "${directoryId}"`]),
    ...(endpoints === '' ? [] : [`"endpoints": [${endpoints}]`]),
  ]
  return `{${fields.join(', ')}}`
}

/** Formats the replica table. Every column ends with a tab, as in Kafka. */
function replication(quorum: Quorum, isHumanReadable: boolean): readonly string[] {
  const leader = leaderOf(quorum)
  const nowMs = systemClock.now()
  const timeText = (ms: number) => {
    if (ms < 0) return '-1'
    return isHumanReadable ? `${nowMs - Number(ms)} ms ago` : String(ms)
  }
  const rowsOf = (replicas: readonly Replica[], state: string) =>
    replicas.map((each) => [
      String(each.replicaId),
      each.replicaDirectoryId,
      String(each.logEndOffset),
      String(leader.logEndOffset - each.logEndOffset),
      timeText(Number(each.lastFetchTimestamp)),
      timeText(Number(each.lastCaughtUpTimestamp)),
      state,
    ])
  const rows = [
    TITLES,
    ...rowsOf([leader], 'Leader'),
    ...rowsOf(
      quorum.currentVoters.filter((each) => each !== leader),
      'Follower',
    ),
    ...rowsOf(quorum.observers, 'Observer'),
  ]
  const widths = TITLES.map((_, i) => Math.max(...rows.map((row) => row[i]!.length)))
  return rows.map((row) => row.map((cell, i) => `${cell.padEnd(widths[i]!)}\t`).join(''))
}

import { addressText } from '../../../../env/net/address-text.ts'
import { systemClock } from '../../../../env/time/clock.ts'
import { type DrainOptions, drainBrokers } from '../../../admin/drain-broker.ts'
import { registeredBrokers } from '../../../admin/registered-brokers.ts'
import { removeBroker, type VoterStatus } from '../../../admin/remove-node.ts'
import { type CommandContext, type CommandForm, withOptions } from '../../context/command.ts'
import type { Value } from '../../parsing/options.ts'
import { UsageError } from '../../parsing/usage.ts'
import { table } from '../../terminal/table.ts'

const ADVICE: Readonly<Record<VoterStatus, readonly string[]>> = {
  gone: [],
  configured: [
    'it is still a voter: remove it from controller.quorum.voters on the other nodes and restart them one at a time',
  ],
  rejoining: [
    'it is running with controller.quorum.auto.join.enable=true and will rejoin as a voter, which the quorum may then depend on: restart it without that setting and remove it again',
  ],
}

export const brokerCommands: readonly CommandForm[] = [
  {
    words: 'brokers',
    help: 'List brokers with their partition counts, and check that each is reachable',
    run: listBrokers,
  },
  withOptions({
    words: 'brokers empty',
    args: ['BROKER...'],
    help: 'Move all partitions off these brokers, including internal topics, and wait until done',
    options: {
      to: { value: 'BROKERS', help: 'Target brokers, such as 2,3,4 (default: all others)' },
      replicas: {
        value: 'N',
        help: 'New replication factor for every partition in the cluster (default: unchanged, if enough brokers remain)',
      },
    },
    run: async (call) => {
      const isJson = call.has('json')
      const { brokers } = await call.kafka()
      const emptying = parseDrainOptions(
        call,
        brokers.addresses.map(({ nodeId }) => nodeId),
      )
      const moved = await drainBrokers(brokers, systemClock, emptying, (done, all, offline) => {
        const waits = offline.length === 0 ? '' : `; waiting for ${offline.join(', ')} to come back`
        if (!isJson) call.print(`moved ${done} of ${all} partitions${waits}`)
      })
      const ids = emptying.brokers.join(', ')
      return { json: { moved }, lines: [`no partitions remain on ${ids}`] }
    },
  }),
  {
    words: 'brokers remove',
    args: ['BROKER'],
    help: 'Unregister a decommissioned broker and remove it from the quorum',
    run: async (call) => {
      const [text] = call.args
      if (!/^\d+$/.test(text!)) throw new UsageError(`invalid broker ID '${text}'`)
      const nodeId = Number(text)
      const standing = await removeBroker((await call.kafka()).brokers, nodeId)
      return {
        json: { removed: nodeId },
        lines: [`removed broker ${nodeId} from the cluster`, ...ADVICE[standing]],
      }
    },
  },
]

export async function listBrokers(call: CommandContext) {
  const { brokers } = await call.kafka()
  const partitions = (await brokers.topics()).flatMap((topic) => topic.partitions)
  const described = (await registeredBrokers(brokers)).map(async (broker) => {
    const { nodeId, host, port, rack, isFenced } = broker
    return {
      nodeId,
      host,
      port,
      rack,
      leaders: partitions.filter(({ leaderId }) => leaderId === nodeId).length,
      replicas: partitions.filter(({ replicaNodes }) => replicaNodes.includes(nodeId)).length,
      inSync: partitions.filter(({ isrNodes }) => isrNodes.includes(nodeId)).length,
      isFenced,
      obstacle: isFenced ? 'down (fenced)' : ((await brokers.probe(broker)) ?? null),
    }
  })
  const json = { brokers: await Promise.all(described) }
  const rows = json.brokers.map((each) => [
    each.nodeId,
    addressText(each),
    each.rack,
    each.leaders,
    each.replicas,
    each.inSync,
    each.obstacle ?? 'yes',
  ])
  const names = ['BROKER', 'ADDRESS', 'RACK', 'LEADERS', 'REPLICAS', 'IN-SYNC', 'REACHABLE']
  return { json, lines: table(names, rows) }
}

/** @throws UsageError */
function parseDrainOptions(
  call: CommandContext<{ to: Value; replicas: Value }>,
  known: readonly number[],
): DrainOptions {
  const brokers = call.args.flatMap((text) => parseBrokerIds(text, known))
  const others = known.filter((id) => !brokers.includes(id))
  const given = call.value('to')
  const to = given === undefined ? others : parseBrokerIds(given, others)
  if (to.length === 0) throw new UsageError('no other broker is available to take the partitions')
  const replicas = call.integer('replicas', others.length)
  if (replicas === 0) throw new UsageError('--replicas must be at least 1')
  return { brokers, to, replicas }
}

/** @throws UsageError */
function parseBrokerIds(text: string, allowed: readonly number[]): readonly number[] {
  return text.split(',').map((each) => {
    const id = Number(each)
    if (/^\d+$/.test(each) && allowed.includes(id)) return id
    throw new UsageError(`invalid broker '${each}': expected one of ${allowed.join(', ')}`)
  })
}

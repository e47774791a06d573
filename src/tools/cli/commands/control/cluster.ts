import type { BrokerModel, Brokers } from '../../../embedded/control/models.ts'
import type { Of } from '../../../http/schema.ts'
import { type CommandContext, type CommandForm, withOptions } from '../../context/command.ts'
import { path } from '../../context/control-client.ts'
import { table } from '../../terminal/table.ts'

/** Help text for each action on a single broker. */
const BROKER_ACTIONS = {
  stop: 'Stop a broker with a controlled shutdown',
  kill: 'Stop a broker abruptly, like kill -9',
  start: 'Start a stopped broker on the same port, with its data',
  pause: 'Suspend all network traffic of a broker',
  resume: 'Resume a paused broker',
} as const

/** Commands that control a cluster's brokers and the network between its nodes. */
export const clusterCommands: readonly CommandForm[] = [
  {
    words: 'cluster',
    help: 'List the brokers of a cluster started with --brokers',
    run: async ({ api }) => {
      const json = await api.get<Of<typeof Brokers>>('/brokers')
      return { json, lines: brokerTable(json.brokers) }
    },
  },
  ...Object.entries(BROKER_ACTIONS).map(([verb, help]) => ({
    words: `cluster ${verb}`,
    args: ['BROKER'],
    help,
    run: async ({ api, args: [id] }: CommandContext) => {
      const json = await api.post<Of<typeof BrokerModel>>(path`/brokers/${id!}/${verb}`)
      return { json, lines: brokerTable([json]) }
    },
  })),
  withOptions({
    words: 'cluster isolate',
    args: ['NODE'],
    help: 'Isolate a node from the other nodes; clients can still reach it',
    options: {
      ways: {
        value: 'both|in|out',
        choices: ['both', 'in', 'out'],
        help: 'Direction of the traffic to block (default: both)',
      },
    },
    run: async ({ api, args: [node], value }) => ({
      json: await api.post('/network/isolate', { nodeId: Number(node), ways: value('ways') }),
      lines: [`isolated node ${node}`],
    }),
  }),
  withOptions({
    words: 'cluster degrade',
    help: 'Add latency or packet loss between nodes',
    options: {
      from: { value: 'NODE', help: 'Affect only traffic from this node (default: any)' },
      to: { value: 'NODE', help: 'Affect only traffic to this node (default: any)' },
      delay: { value: 'MS', help: 'Latency to add, in milliseconds' },
      loss: { value: 'P', help: 'Probability of packet loss, from 0 to 1' },
    },
    run: async ({ api, integer, value }) => {
      const loss = value('loss')
      const link = { from: integer('from'), to: integer('to'), delayMs: integer('delay') }
      const json = await api.post('/network/degrade', {
        ...link,
        loss: loss === undefined ? undefined : Number(loss),
      })
      return { json, lines: ['degraded the network'] }
    },
  }),
  {
    words: 'cluster heal',
    help: 'Remove all isolation, latency and packet loss',
    run: async ({ api }) => ({
      json: await api.post('/network/heal'),
      lines: ['healed the network'],
    }),
  },
]

export const brokerTable = (brokers: readonly Of<typeof BrokerModel>[]): readonly string[] =>
  table(
    ['BROKER', 'ADDRESS', 'STATE'],
    brokers.map(({ nodeId, address, state }) => [nodeId, address, state]),
  )

import { setTimeout as delay } from 'node:timers/promises'
import type { Samsa } from '../../support/samsa-command.ts'
import type { AssignedPair, ClassicPair } from '../../support/workload/group-members.ts'
import { logSize, spinUntil } from '../../support/workload/on-disk.ts'
import { BrokerGoneError, RetryingClient } from '../../support/workload/workload.ts'
import type { TransactionalWriter } from './transactions.ts'

/** The topic of the interrupted transaction. Many partitions allow a kill between two markers. */
export const TARGET_TOPIC = 'stage'
export const TARGET_PARTITIONS = 60
/** The partition of `__transaction_state` that is reserved for the interrupted transactions. */
export const TARGET_STATE_PARTITION = 0
/** The maximum delay between sending a request and killing the broker. */
const MAX_DELAY_MS = 4

export interface PhaseContext {
  readonly samsa: Samsa
  readonly port: number
  /** The broker's data directory. */
  readonly dataDirectory: string
  readonly randomInt: (bound: number) => number
  readonly writer: TransactionalWriter
  readonly classic: ClassicPair
  readonly consumers: AssignedPair
  readonly streams: AssignedPair
  /** The log sizes of {@link TARGET_TOPIC} after the last transaction wrote its records. */
  sizes: readonly number[]
}

/** A function that drives the broker into one state and kills it there. */
type Phase = (context: PhaseContext) => Promise<void>

const kill = async ({ samsa }: Pick<PhaseContext, 'samsa'>): Promise<void> => {
  await samsa.kill('SIGKILL')
}

/** Kills the broker shortly after a request was sent. */
export async function killDuring(
  context: Pick<PhaseContext, 'samsa' | 'randomInt'>,
  request: Promise<unknown>,
): Promise<void> {
  const completion = ignoreBrokerGone(request)
  await delay(context.randomInt(MAX_DELAY_MS))
  await kill(context)
  await completion
}

/** Waits until the response arrives or the broker dies. */
export async function ignoreBrokerGone(request: Promise<unknown>): Promise<void> {
  try {
    await request
  } catch (error) {
    if (!(error instanceof BrokerGoneError)) throw error
  }
}

const withConnection =
  (phase: (context: PhaseContext, connection: RetryingClient) => Promise<void>): Phase =>
  async (context) => {
    const connection = new RetryingClient(context.port)
    try {
      await phase(context, connection)
    } finally {
      connection.close()
    }
  }

/** Begins a transaction and writes to all partitions. */
async function begin(context: PhaseContext, connection: RetryingClient): Promise<void> {
  const { writer } = context
  await writer.recover(connection)
  writer.begin()
  for (let partition = 0; partition < TARGET_PARTITIONS; partition++) {
    await writer.write(connection, partition, 1)
  }
  context.sizes = targetLogSizes(context.dataDirectory)
}

const stateSize = ({ dataDirectory }: PhaseContext) =>
  logSize(dataDirectory, '__transaction_state', TARGET_STATE_PARTITION)

export function targetLogSizes(dataDirectory: string): number[] {
  return Array.from({ length: TARGET_PARTITIONS }, (_, partition) =>
    logSize(dataDirectory, TARGET_TOPIC, partition),
  )
}

/** Ends the transaction, and kills the broker as soon as a file has grown. */
async function endAndKillOnWrite(
  context: PhaseContext,
  connection: RetryingClient,
  sizes: () => readonly number[],
) {
  await begin(context, connection)
  await context.writer.addOffset(connection)
  const before = sizes()
  const ended = ignoreBrokerGone(context.writer.end(connection, context.randomInt(2) === 0))
  await spinUntil(() => sizes().some((size, i) => size > before[i]!), 'EndTxn to reach the disk')
  await kill(context)
  await ended
}

export const transactionPhases: Readonly<Record<string, Phase>> = {
  open: withConnection(async (context, connection) => {
    await begin(context, connection)
    await kill(context)
  }),
  'offsets added': withConnection(async (context, connection) => {
    await begin(context, connection)
    await context.writer.addOffset(connection)
    await kill(context)
  }),
  'EndTxn sent': withConnection(async (context, connection) => {
    await begin(context, connection)
    await context.writer.addOffset(connection)
    await killDuring(context, context.writer.end(connection, context.randomInt(2) === 0))
  }),
  prepared: withConnection((context, connection) =>
    endAndKillOnWrite(context, connection, () => [stateSize(context)]),
  ),
  'markers partly written': withConnection((context, connection) =>
    // Polling all partitions would take longer than writing their markers.
    endAndKillOnWrite(context, connection, () => [
      logSize(context.dataDirectory, TARGET_TOPIC, 0),
      logSize(context.dataDirectory, TARGET_TOPIC, 1),
    ]),
  ),
  complete: withConnection(async (context, connection) => {
    await begin(context, connection)
    await context.writer.addOffset(connection)
    await context.writer.end(connection, context.randomInt(2) === 0)
    await kill(context)
  }),
}

export const classicPhases: Readonly<Record<string, Phase>> = {
  joining: withConnection(async (context, connection) => {
    await context.classic.stabilizeAndCommit(context.port)
    // The follower does not rejoin, so the leader's JoinGroup stays pending.
    const leader = context.classic.members.find(({ isLeader }) => isLeader)
    await killDuring(context, context.classic.join(connection, leader!))
  }),
  syncing: async (context) => {
    const { classic, port } = context
    const connections = [new RetryingClient(port), new RetryingClient(port)] as const
    await classic.stabilizeAndCommit(port)
    await classic.rejoin(connections)
    const follower = classic.members.findIndex(({ isLeader }) => !isLeader)
    await killDuring(context, classic.sync(connections[follower]!, classic.members[follower]!))
    for (const connection of connections) connection.close()
  },
  stable: async (context) => {
    await context.classic.stabilizeAndCommit(context.port)
    await kill(context)
  },
}

/** Returns the phases of a group with server-side assignment. */
export const assignedPhases = (
  pairOf: (context: PhaseContext) => AssignedPair,
): Readonly<Record<string, Phase>> => ({
  joining: withConnection(async (context, connection) => {
    const pair = pairOf(context)
    const [first, second] = pair.members
    await pair.stabilizeAndCommit(context.port)
    await second.leave(connection)
    await first.heartbeat(connection)
    await killDuring(context, second.heartbeat(connection))
  }),
  reconciling: withConnection(async (context, connection) => {
    const pair = pairOf(context)
    const [first, second] = pair.members
    await pair.stabilizeAndCommit(context.port)
    await second.leave(connection)
    // The first member gets all partitions, and must revoke some when the second rejoins.
    while (first.partitions.length <= second.partitions.length) await first.heartbeat(connection)
    await second.heartbeat(connection)
    await first.heartbeat(connection)
    await kill(context)
  }),
})

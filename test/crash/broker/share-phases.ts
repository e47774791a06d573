import { join } from 'node:path'
import { seededRandom } from '../../../src/env/random.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { logSize, spinUntil } from '../../support/workload/on-disk.ts'
import {
  LOAD_TOPIC,
  PARTITIONS,
  prepare,
  RetryingClient,
  Writer,
} from '../../support/workload/workload.ts'
import type { Tap } from './kill-under-load.ts'
import { ignoreBrokerGone, killDuring } from './phases.ts'
import {
  type Acknowledgement,
  AcknowledgeType,
  DELIVERY_LIMIT,
  type Delivery,
  ShareLedger,
} from './share-ledger.ts'
import { ShareMember } from './share-member.ts'

/** The number of records per partition. */
const RECORDS = 20
const STATE_TOPIC = '__share_group_state'
const SETTINGS = {
  'share.coordinator.state.topic.num.partitions': 1,
  // Frequent snapshots, so that kills also happen around them.
  'share.coordinator.snapshot.update.records.per.snapshot': 3,
  'group.share.record.lock.duration.ms': 60_000,
  'group.share.assignment.interval.ms': 0,
  // Quickly retries a partition initialization that a kill interrupted.
  'group.share.initialize.retry.interval.ms': 500,
}
/** The number of consecutive empty fetches after which the group counts as drained. */
const QUIET_FETCHES = 3
const TYPES = [AcknowledgeType.ACCEPT, AcknowledgeType.RELEASE, AcknowledgeType.REJECT]

interface PhaseContext {
  readonly samsa: Samsa
  readonly dataDirectory: string
  readonly randomInt: (bound: number) => number
  readonly member: ShareMember
  readonly connection: RetryingClient
}

/** Picks a non-empty random subset of the records, each with a random acknowledgement type. */
function randomAcknowledgements(
  deliveries: readonly Delivery[],
  randomInt: PhaseContext['randomInt'],
): Acknowledgement[] {
  const some = deliveries.filter(() => randomInt(3) > 0)
  return (some.length > 0 ? some : deliveries).map((delivery) => {
    return { delivery, type: TYPES[randomInt(TYPES.length)]! }
  })
}

const kill = async ({ samsa }: PhaseContext): Promise<void> => {
  await samsa.kill('SIGKILL')
}

/** Kills the broker as soon as the share coordinator has written something. */
async function killWhenWritten(
  context: PhaseContext,
  request: () => Promise<unknown>,
): Promise<void> {
  const size = () => logSize(context.dataDirectory, STATE_TOPIC, 0)
  const before = size()
  const completion = ignoreBrokerGone(request())
  await spinUntil(() => size() > before, 'the share coordinator to write')
  await kill(context)
  await completion
}

async function fetchNonEmpty({ member, connection }: PhaseContext): Promise<Delivery[]> {
  await member.join(connection)
  return member.fetchNonEmpty(connection)
}

/** Acknowledges some records and leaves, so that the group is empty but has state. */
async function acknowledgeAndLeave(context: PhaseContext): Promise<void> {
  const { member, connection, randomInt } = context
  await member.acknowledge(
    connection,
    randomAcknowledgements(await fetchNonEmpty(context), randomInt),
  )
  await member.leave(connection)
}

async function resetOffsets({ member, connection }: PhaseContext): Promise<void> {
  member.ledger.onResetSent()
  const partitions = Array.from({ length: PARTITIONS }, (_, partitionIndex) => {
    return { partitionIndex, startOffset: 0 }
  })
  const topics = [{ topicName: LOAD_TOPIC, partitions }]
  const { errorCode } = await connection.request(
    ApiKey.AlterShareGroupOffsets,
    0,
    { groupId: member.group, topics },
    ({ errorCode }) => errorCode,
  )
  if (errorCode !== ErrorCode.NONE) throw new Error(`failed to reset ${member.group}: ${errorCode}`)
  member.ledger.onResetConfirmed()
}

async function deleteGroup({ member, connection }: PhaseContext): Promise<void> {
  member.ledger.onResetSent()
  const { results } = await connection.request(
    ApiKey.DeleteGroups,
    2,
    { groupsNames: [member.group] },
    ({ results }) => results[0].errorCode,
  )
  const [{ errorCode }] = results
  if (errorCode !== ErrorCode.NONE)
    throw new Error(`failed to delete ${member.group}: ${errorCode}`)
  member.ledger.onResetConfirmed()
}

/** Functions that drive a share group into the named state and kill the broker there. */
export const sharePhases: Readonly<Record<string, (context: PhaseContext) => Promise<void>>> = {
  joining: (context) => killDuring(context, context.member.heartbeat(context.connection)),
  'the state is initialised': (context) =>
    killWhenWritten(context, () => context.member.join(context.connection)),
  'records are acquired': async (context) => {
    await fetchNonEmpty(context)
    await kill(context)
  },
  'an acknowledgement is sent': async (context) => {
    const acknowledgements = randomAcknowledgements(await fetchNonEmpty(context), context.randomInt)
    await killDuring(context, context.member.acknowledge(context.connection, acknowledgements))
  },
  'an acknowledgement is written': async (context) => {
    const acknowledgements = randomAcknowledgements(await fetchNonEmpty(context), context.randomInt)
    await killWhenWritten(context, () =>
      context.member.acknowledge(context.connection, acknowledgements),
    )
  },
  'some are acknowledged': async (context) => {
    await context.member.acknowledge(
      context.connection,
      randomAcknowledgements(await fetchNonEmpty(context), context.randomInt),
    )
    await kill(context)
  },
  'many acknowledgements one by one': async (context) => {
    const acknowledgements = randomAcknowledgements(await fetchNonEmpty(context), context.randomInt)
    const oneByOne = async () => {
      for (const each of acknowledgements)
        await context.member.acknowledge(context.connection, [each])
    }
    const completion = ignoreBrokerGone(oneByOne())
    const size = () => logSize(context.dataDirectory, STATE_TOPIC, 0)
    const enough = size() + 100 * (1 + context.randomInt(30))
    await spinUntil(() => size() > enough, 'the share coordinator to write')
    await kill(context)
    await completion
  },
  'the last deliveries': async (context) => {
    let deliveries = await fetchNonEmpty(context)
    const last = () => deliveries.some(({ deliveryCount }) => deliveryCount === DELIVERY_LIMIT)
    const release = () =>
      deliveries.map((delivery) => ({ delivery, type: AcknowledgeType.RELEASE }))
    while (!last()) {
      await context.member.acknowledge(context.connection, release())
      deliveries = await context.member.fetchNonEmpty(context.connection)
    }
    await killDuring(context, context.member.acknowledge(context.connection, release()))
  },
  'offsets are altered': async (context) => {
    await acknowledgeAndLeave(context)
    await killDuring(context, resetOffsets(context))
  },
  'altered offsets are written': async (context) => {
    await acknowledgeAndLeave(context)
    await killWhenWritten(context, () => resetOffsets(context))
  },
  'the group is deleted': async (context) => {
    await acknowledgeAndLeave(context)
    await killDuring(context, deleteGroup(context))
  },
  'the deleted state is written': async (context) => {
    await acknowledgeAndLeave(context)
    await killWhenWritten(context, () => deleteGroup(context))
  },
}

async function startSamsa(t: Tap, directory: string): Promise<{ samsa: Samsa; port: number }> {
  const settings = Object.entries(SETTINGS).flatMap(([key, value]) => ['--set', `${key}=${value}`])
  const samsa = new Samsa(t, directory, ['--port', '0', '--data-dir', 'data', ...settings])
  const { port } = await samsa.ready()
  return { samsa, port }
}

async function writeRecords(connection: RetryingClient): Promise<void> {
  await prepare(connection)
  for (let partition = 0; partition < PARTITIONS; partition++) {
    const writer = new Writer(partition)
    for (let written = 0; written < RECORDS; written += 5) await writer.write(connection, 5)
  }
}

/** Accepts all outstanding records, and checks that no others are delivered. */
async function drainAndCheck(
  t: Tap,
  member: ShareMember,
  port: number,
  when: string,
): Promise<void> {
  const connection = new RetryingClient(port)
  await member.join(connection)
  for (let quiet = 0; quiet < QUIET_FETCHES;) {
    const deliveries = await (member.ledger.expectsDeliveries
      ? member.fetchNonEmpty(connection)
      : member.fetch(connection))
    quiet = deliveries.length === 0 ? quiet + 1 : 0
    if (deliveries.length === 0) continue
    const acknowledgements = deliveries.map((delivery) => ({
      delivery,
      type: AcknowledgeType.ACCEPT,
    }))
    await member.acknowledge(connection, acknowledgements)
  }
  member.ledger.close()
  connection.close()
  t.strictSame(member.ledger.problems, [], when)
}

/**
 * Kills the broker in each named phase, using a new share group each time. After the restart, the
 * group must receive exactly its unfinished records, with the correct delivery counts.
 */
export async function killInSharePhases(
  t: Tap,
  seed: number,
  names: readonly string[],
): Promise<void> {
  const randomInt = seededRandom(seed).int
  const directory = temporaryDirectory(t)
  const dataDirectory = join(directory, 'data')
  const members: ShareMember[] = []
  let { samsa, port } = await startSamsa(t, directory)
  await writeRecords(new RetryingClient(port))
  for (const name of names) {
    const member = new ShareMember(
      `${name} ${members.length}`,
      new ShareLedger(PARTITIONS, RECORDS),
    )
    members.push(member)
    const connection = new RetryingClient(port)
    await member.prepare(connection)
    await sharePhases[name]!({ samsa, dataDirectory, randomInt, member, connection })
    await samsa.ended()
    connection.close()
    ;({ samsa, port } = await startSamsa(t, directory))
    await drainAndCheck(t, member, port, `killed while ${name}`)
  }
  t.equal(await samsa.kill('SIGTERM'), 143, 'a clean shutdown')
  ;({ samsa, port } = await startSamsa(t, directory))
  for (const member of members)
    await drainAndCheck(t, member, port, `${member.group} after a clean shutdown`)
  await samsa.kill('SIGTERM')
}

import { join } from 'node:path'
import { seededRandom } from '../../../src/env/random.js'
import { ApiKey } from '../../../src/protocol/api-keys.js'
import { ErrorCode } from '../../../src/protocol/errors.js'
import { Samsa } from '../../support/samsa-command.js'
import { temporaryDirectory } from '../../support/teardown.js'
import { logSize, spinUntil } from '../../support/workload/on-disk.js'
import { Caller, LOAD, PARTITIONS, prepare, Writer } from '../../support/workload/workload.js'
import { killDuring, whatever } from './phases.js'
import {
  AcknowledgeType,
  DELIVERY_LIMIT,
  type Delivery,
  type Said,
  ShareLedger,
} from './share-ledger.js'
import { ShareMember } from './share-member.js'
import type { Tap } from './story.js'

/** In each partition. */
const RECORDS = 20
const STATE_TOPIC = '__share_group_state'
const SETTINGS = {
  'share.coordinator.state.topic.num.partitions': 1,
  // So that there are snapshots in the middle of everything.
  'share.coordinator.snapshot.update.records.per.snapshot': 3,
  'group.share.record.lock.duration.ms': 60_000,
  'group.share.assignment.interval.ms': 0,
  // Killed while it begins with partitions, it begins with them anew after that.
  'group.share.initialize.retry.interval.ms': 500,
}
/** After so many without a record, nothing is left. */
const QUIET_FETCHES = 3
const TYPES = [AcknowledgeType.ACCEPT, AcknowledgeType.RELEASE, AcknowledgeType.REJECT]

/** What a phase is played with. */
interface Play {
  readonly samsa: Samsa
  readonly data: string
  readonly below: (bound: number) => number
  readonly member: ShareMember
  readonly caller: Caller
}

/** Some of the records, and something about each. */
function anything(taken: readonly Delivery[], below: Play['below']): Said[] {
  const some = taken.filter(() => below(3) > 0)
  return (some.length > 0 ? some : taken).map((delivery) => {
    return { delivery, type: TYPES[below(TYPES.length)]! }
  })
}

const kill = async ({ samsa }: Play): Promise<void> => {
  await samsa.kill('SIGKILL')
}

/** Kills the broker as soon as the share coordinator has written something. */
async function killWhenWritten(play: Play, asked: () => Promise<unknown>): Promise<void> {
  const size = () => logSize(play.data, STATE_TOPIC, 0)
  const before = size()
  const answered = whatever(asked())
  await spinUntil(() => size() > before, 'the share coordinator to write')
  await kill(play)
  await answered
}

async function takeSome({ member, caller }: Play): Promise<Delivery[]> {
  await member.join(caller)
  return member.takeSome(caller)
}

/** The group is empty, after some of it was done. */
async function abandon(play: Play): Promise<void> {
  const { member, caller, below } = play
  await member.say(caller, anything(await takeSome(play), below))
  await member.leave(caller)
}

async function moveToStart({ member, caller }: Play): Promise<void> {
  member.ledger.sendReset()
  const partitions = Array.from({ length: PARTITIONS }, (_, partitionIndex) => {
    return { partitionIndex, startOffset: 0 }
  })
  const topics = [{ topicName: LOAD, partitions }]
  const { errorCode } = await caller.request(
    ApiKey.AlterShareGroupOffsets,
    0,
    { groupId: member.group, topics },
    ({ errorCode }) => errorCode,
  )
  if (errorCode !== ErrorCode.NONE) throw new Error(`${member.group} isn't moved: ${errorCode}`)
  member.ledger.answeredReset()
}

async function deleteGroup({ member, caller }: Play): Promise<void> {
  member.ledger.sendReset()
  const { results } = await caller.request(
    ApiKey.DeleteGroups,
    2,
    { groupsNames: [member.group] },
    ({ results }) => results[0].errorCode,
  )
  const [{ errorCode }] = results
  if (errorCode !== ErrorCode.NONE) throw new Error(`${member.group} isn't deleted: ${errorCode}`)
  member.ledger.answeredReset()
}

/** Comes to where its name says, and kills the broker there. */
export const sharePhases: Readonly<Record<string, (play: Play) => Promise<void>>> = {
  joining: (play) => killDuring(play, play.member.heartbeat(play.caller)),
  'the state is initialised': (play) => killWhenWritten(play, () => play.member.join(play.caller)),
  'records are acquired': async (play) => {
    await takeSome(play)
    await kill(play)
  },
  'an acknowledgement is sent': async (play) => {
    const said = anything(await takeSome(play), play.below)
    await killDuring(play, play.member.say(play.caller, said))
  },
  'an acknowledgement is written': async (play) => {
    const said = anything(await takeSome(play), play.below)
    await killWhenWritten(play, () => play.member.say(play.caller, said))
  },
  'some are acknowledged': async (play) => {
    await play.member.say(play.caller, anything(await takeSome(play), play.below))
    await kill(play)
  },
  'many acknowledgements one by one': async (play) => {
    const said = anything(await takeSome(play), play.below)
    const oneByOne = async () => {
      for (const each of said) await play.member.say(play.caller, [each])
    }
    const answered = whatever(oneByOne())
    const size = () => logSize(play.data, STATE_TOPIC, 0)
    const enough = size() + 100 * (1 + play.below(30))
    await spinUntil(() => size() > enough, 'the share coordinator to write')
    await kill(play)
    await answered
  },
  'the last deliveries': async (play) => {
    let taken = await takeSome(play)
    const last = () => taken.some(({ deliveryCount }) => deliveryCount === DELIVERY_LIMIT)
    const release = () => taken.map((delivery) => ({ delivery, type: AcknowledgeType.RELEASE }))
    while (!last()) {
      await play.member.say(play.caller, release())
      taken = await play.member.takeSome(play.caller)
    }
    await killDuring(play, play.member.say(play.caller, release()))
  },
  'offsets are altered': async (play) => {
    await abandon(play)
    await killDuring(play, moveToStart(play))
  },
  'altered offsets are written': async (play) => {
    await abandon(play)
    await killWhenWritten(play, () => moveToStart(play))
  },
  'the group is deleted': async (play) => {
    await abandon(play)
    await killDuring(play, deleteGroup(play))
  },
  'the deleted state is written': async (play) => {
    await abandon(play)
    await killWhenWritten(play, () => deleteGroup(play))
  },
}

async function started(t: Tap, directory: string): Promise<{ samsa: Samsa; port: number }> {
  const settings = Object.entries(SETTINGS).flatMap(([key, value]) => ['--set', `${key}=${value}`])
  const samsa = new Samsa(t, directory, ['--port', '0', '--data-dir', 'data', ...settings])
  const { port } = await samsa.ready()
  return { samsa, port }
}

async function writeRecords(caller: Caller): Promise<void> {
  await prepare(caller)
  for (let partition = 0; partition < PARTITIONS; partition++) {
    const writer = new Writer(partition)
    for (let written = 0; written < RECORDS; written += 5) await writer.write(caller, 5)
  }
}

/** Takes all that has to come, and then nothing more comes. */
async function finish(t: Tap, member: ShareMember, port: number, when: string): Promise<void> {
  const caller = new Caller(port)
  await member.join(caller)
  for (let quiet = 0; quiet < QUIET_FETCHES; ) {
    const taken = await (member.ledger.isWaiting ? member.takeSome(caller) : member.take(caller))
    quiet = taken.length === 0 ? quiet + 1 : 0
    if (taken.length === 0) continue
    const said = taken.map((delivery) => ({ delivery, type: AcknowledgeType.ACCEPT }))
    await member.say(caller, said)
  }
  member.ledger.close()
  caller.close()
  t.strictSame(member.ledger.problems, [], when)
}

/**
 * The command is killed in each of the phases given, each with a share group of its own. After the next
 * start, that group gets every record that it isn't done with, with the right delivery count, and no other.
 */
export async function killInSharePhases(
  t: Tap,
  seed: number,
  names: readonly string[],
): Promise<void> {
  const below = seededRandom(seed).int
  const directory = temporaryDirectory(t)
  const data = join(directory, 'data')
  const members: ShareMember[] = []
  let { samsa, port } = await started(t, directory)
  await writeRecords(new Caller(port))
  for (const name of names) {
    const member = new ShareMember(
      `${name} ${members.length}`,
      new ShareLedger(PARTITIONS, RECORDS),
    )
    members.push(member)
    const caller = new Caller(port)
    await member.prepare(caller)
    await sharePhases[name]!({ samsa, data, below, member, caller })
    await samsa.ended()
    caller.close()
    ;({ samsa, port } = await started(t, directory))
    await finish(t, member, port, `killed while ${name}`)
  }
  t.equal(await samsa.kill('SIGTERM'), 143, 'a clean end')
  ;({ samsa, port } = await started(t, directory))
  for (const member of members) await finish(t, member, port, `${member.group} after a clean end`)
  await samsa.kill('SIGTERM')
}

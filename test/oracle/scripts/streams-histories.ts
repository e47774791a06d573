import { seededRandom } from '../../../src/env/random.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic, prepareEveryGroup } from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import {
  describeStreams,
  STREAMS_IMMEDIATE_ASSIGNMENT,
  StreamsMember,
  statefulTopology,
  withoutStatus,
} from '../../support/requests/streams-requests.ts'
import type { Script } from '../support/script.ts'

const GROUP_RESOURCE = 32
const HISTORIES = 6
const EVENTS = 40
/** The process id of each member. Two members share a process. */
const PROCESSES = ['p', 'p', 'q', 'r', 's']

/** Seeded random sequences of joins, leaves and heartbeats in streams groups. */
export const streamsHistories: Script = {
  name: 'streams-histories',
  config: STREAMS_IMMEDIATE_ASSIGNMENT,
  async run(t) {
    await prepareEveryGroup(t)
    await createTopic(t, 'six', 6)
    await createTopic(t, 'two', 2)
    for (let seed = 1; seed <= HISTORIES; seed++) await history(t, seed)
  },
}

async function history(t: Session, seed: number): Promise<void> {
  const { int: randomInt } = seededRandom(seed)
  const groupId = `history-${seed}`
  await setStandbys(t, groupId, seed % 3)
  const topology = statefulTopology(groupId, ...(seed % 2 === 0 ? ['six'] : ['six', 'two']))
  const members = PROCESSES.map((processId, index) => {
    return new StreamsMember(t, groupId, `member-${index}`, { topology, processId })
  })
  await members[0]!.join('joins')
  await members[0]!.heartbeat('waits for the topic', {}, withoutStatus)
  for (let event = 0; event < EVENTS; event++) {
    const member = members[randomInt(members.length)]!
    const label = `event ${event}`
    switch (member.memberEpoch === 0 ? 0 : randomInt(10)) {
      case 0:
        await member.join(`${label}: joins`)
        break
      case 1:
        await member.leave(`${label}: leaves`)
        member.memberEpoch = 0
        break
      case 2:
        await member.heartbeat(`${label}: heartbeats`)
        break
      case 3: {
        // Simulate a lost response.
        const memberEpoch = member.memberEpoch - 1
        await member.heartbeat(`${label}: sends the previous epoch`, {
          ...member.tasks,
          memberEpoch,
        })
        break
      }
      default:
        await member.acknowledge(`${label}: acknowledges its tasks`)
    }
  }
  await describeStreams(t, 'final state', groupId)
}

async function setStandbys(t: Session, groupId: string, count: number): Promise<void> {
  const config = { name: 'streams.num.standby.replicas', configOperation: 0, value: `${count}` }
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: groupId, configs: [config] }]
  await t.requestUnrecorded(ApiKey.IncrementalAlterConfigs, 1, { resources, validateOnly: false })
}

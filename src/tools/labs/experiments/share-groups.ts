import { type Acknowledgement, type Delivery, ShareMember } from '../client/share-member.ts'
import { answer, claim, type Finding, table, text } from '../finding.ts'
import { type Lab, type Step, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import type { Stage } from '../stage.ts'

const TOPIC = 'jobs'
const GROUP = 'workers'
const JOBS = ['resize', 'encode', 'index', 'email']
/** Longer than the lock of 30 seconds, and shorter than the session timeout. */
const PAUSE_MS = 31_000

export const shareGroups: Lab = {
  name: 'share-groups',
  title: 'A topic as a queue: share groups',
  summary:
    'The members of a share group read the same partition, and acknowledge each record. A released record is delivered again, and so is one whose lock expires. Records can therefore arrive twice and out of order.',
  introduction: [
    'In a consumer group, each partition has one consumer and one committed offset. In a share group, the broker tracks each record instead. A member acquires records under a lock, and then accepts, releases or rejects each one. This lab uses a simulated clock.',
  ],
  settings: [
    {
      name: 'failure',
      description: 'How anna acknowledges the job that fails',
      values: ['release', 'reject'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.consumer, DOCS.consumerConfigs],
  cluster: { clock: 'virtual' },
  steps: (stage, settings) => {
    const anna = new ShareMember(stage, 'anna', GROUP, TOPIC)
    const ben = new ShareMember(stage, 'ben', GROUP, TOPIC)
    const workers = { stage, anna, ben }
    return [acquire(workers), fail(workers, settings.failure as Acknowledgement), expire(workers)]
  },
}

interface Workers {
  readonly stage: Stage
  readonly anna: ShareMember
  readonly ben: ShareMember
}

const offsetsOf = (deliveries: readonly Delivery[]): number[] =>
  deliveries.map(({ offset }) => offset)

async function states({ stage, anna, ben }: Workers): Promise<Finding> {
  const records = await stage.cluster.shareGroup(GROUP).records()
  return table(
    ['offset', 'job', 'state', 'deliveries', 'held by'],
    records.map(({ offset, value, state, deliveryCount, memberId }) => {
      const holder = [anna, ben].find((each) => each.memberId === memberId)
      return [offset, value, state, deliveryCount, holder?.name ?? '']
    }),
  )
}

function acquire(workers: Workers): Step {
  const { stage, anna, ben } = workers
  return {
    narration:
      'A topic with 1 partition has 4 jobs. anna and ben join the share group workers. anna fetches 2 records, and then ben fetches.',
    prediction: yesOrNo('Does ben receive records of the only partition?'),
    consolePage: `groups/${GROUP}`,
    run: async () => {
      await stage.createTopic(TOPIC)
      await stage.send('shop', TOPIC, JOBS)
      await stage.cluster.shareGroup(GROUP).setOffsets({ [TOPIC]: 0 })
      await anna.join()
      await ben.join()
      const first = await stage.until('records', async () => {
        const acquired = await anna.fetch(2)
        return acquired.length > 0 ? acquired : undefined
      })
      const second = await ben.fetch(2)
      return [
        await states(workers),
        answer(second.length > 0),
        claim(
          'Each job is locked for one member.',
          String(offsetsOf([...first, ...second])) === '0,1,2,3',
        ),
      ]
    },
  }
}

function fail(workers: Workers, failure: Acknowledgement): Step {
  const { anna, ben } = workers
  const isReleased = failure === 'release'
  return {
    narration: `anna accepts job 0. Job 1 fails, and she ${failure}s it. ben, who is still working, fetches again.`,
    prediction: yesOrNo('Does ben receive job 1?'),
    consolePage: `groups/${GROUP}`,
    run: async () => {
      await anna.acknowledge('accept', 0)
      await anna.acknowledge(failure, 1)
      const [again] = await ben.fetch(2)
      return [
        await states(workers),
        answer(again !== undefined),
        isReleased
          ? claim(
              'Job 1 is delivered for the second time, after jobs 2 and 3.',
              again?.offset === 1 && again.deliveryCount === 2,
            )
          : claim('A rejected job is archived, and no member receives it.', again === undefined),
        text('A job is also archived after 5 deliveries (share.delivery.count.limit).'),
      ]
    },
  }
}

function expire(workers: Workers): Step {
  const { stage, anna, ben } = workers
  return {
    narration:
      'ben needs more than the 30 seconds of his locks. anna fetches. Then ben accepts job 2, and anna accepts her jobs.',
    prediction: yesOrNo("Does ben's acknowledgement succeed?"),
    consolePage: `groups/${GROUP}`,
    run: async () => {
      await stage.cluster.clock.advance(PAUSE_MS)
      const taken = offsetsOf(await anna.fetch(JOBS.length))
      const result = await ben.acknowledge('accept', 2)
      await anna.acknowledge('accept', ...taken)
      return [
        await states(workers),
        answer(result === 'NONE'),
        claim('anna has received job 2, so both have processed it.', taken.includes(2)),
        claim(
          'The broker responds to ben with INVALID_RECORD_STATE.',
          result === 'INVALID_RECORD_STATE',
        ),
      ]
    },
  }
}

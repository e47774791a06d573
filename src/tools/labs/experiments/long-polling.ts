import { PartitionConsumer } from '../client/partition-consumer.ts'
import { answer, claim, table } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'

const TOPIC = 'alerts'
/** Timers can fire slightly early by the journal's clock. */
const TOLERANCE_MS = 20

export const longPolling: Lab = {
  name: 'long-polling',
  title: 'How consumers wait for records',
  summary:
    'A broker holds a Fetch request until fetch.min.bytes is available or fetch.max.wait.ms has passed. This long polling delivers records promptly without a flood of empty responses.',
  introduction: [
    'Brokers never push records. A consumer pulls them with Fetch requests, so it receives only as much as it can handle. But how does it learn about a new record quickly?',
  ],
  settings: [
    {
      name: 'fetch.min.bytes',
      description: 'Amount of data for which the broker waits',
      values: ['1', '1000'],
    },
  ],
  topics: [TOPIC],
  shownApi: 'Fetch',
  links: [DOCS.consumer, DOCS.consumerConfigs],
  steps: (stage, settings) => {
    const minBytes = Number(settings['fetch.min.bytes'])
    const fetches = () => stage.cluster.journal.entries({ api: 'Fetch', clientId: 'pager' })
    const poll = async (maxWaitMs: number) => {
      const client = await stage.client('pager')
      const { length } = await new PartitionConsumer(client, TOPIC, { maxWaitMs, minBytes }).poll()
      const heldMs = Math.round(fetches().at(-1)!.durationMs!)
      const display = table(['RECORDS', 'HELD BY THE BROKER'], [[length, `${heldMs} ms`]])
      return { length, display, isEarly: heldMs < maxWaitMs - TOLERANCE_MS }
    }
    return [
      {
        narration:
          'The consumer pager fetches from an empty topic, with the default fetch.max.wait.ms of 500.',
        prediction: yesOrNo('Does the broker respond immediately?'),
        run: async () => {
          await stage.createTopic(TOPIC)
          const { length, display, isEarly } = await poll(500)
          return [
            display,
            answer(isEarly),
            claim('The broker waits, and then returns no records.', length === 0 && !isEarly),
          ]
        },
      },
      {
        narration: `pager fetches again, with fetch.max.wait.ms=5000 and fetch.min.bytes=${minBytes}. While the request waits, a producer writes a batch of about 70 bytes.`,
        prediction: yesOrNo('Does the broker respond before the 5 seconds have passed?'),
        run: async () => {
          const sensor = await stage.producer('sensor', { topic: TOPIC })
          sensor.add(null, 'fire')
          const before = fetches().length
          const sent = stage
            .until('the Fetch request', () => fetches()[before])
            .then(() => sensor.flush())
          const [{ length, display, isEarly }] = await Promise.all([poll(5000), sent])
          return [
            display,
            answer(isEarly),
            claim(
              minBytes === 1
                ? 'The record completes the waiting request.'
                : 'The record is too small to end the wait, and arrives at the timeout.',
              length === 1 && isEarly === (minBytes === 1),
            ),
          ]
        },
      },
    ]
  },
}
